package notification

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

func TestNotificationIncludesEveryReminderForSameCase(t *testing.T) {
	c := &view.Case{ID: "1", Number: "ward-260302-0001"}
	n := workNotification{items: []workItem{
		{Topic: view.TopicReminder, Case: c, Remark: "Chi asks"},
		{Topic: view.TopicReminder, Case: c, Remark: "Gam asks"},
	}}
	if text := n.notification("en").Text; !strings.Contains(text, "Chi asks") || !strings.Contains(text, "Gam asks") {
		t.Errorf("the text is:\n%s", text)
	}
}

func TestNotificationListsAllRemindersEvenIfTheyExceedItsMaximumRowCount(t *testing.T) {
	var n workNotification
	for i := range notificationRows + 1 {
		c := &view.Case{ID: fmt.Sprint(i), Number: fmt.Sprintf("ward-260302-%04d", i+1)}
		n.items = append(n.items, workItem{Topic: view.TopicReminder, Case: c, Remark: "Chi asks"})
	}

	text := n.notification("en").Text
	if strings.Count(text, "Chi asks") != len(n.items) || strings.Contains(text, " more") {
		t.Errorf("the text does not list all %d reminders:\n%s", len(n.items), text)
	}
}

func TestOverdueCaseIsNotListedAsDueSoonWhenItsStepIsNearlyDue(t *testing.T) {
	now := time.Date(2026, time.March, 4, 9, 0, 0, 0, time.UTC)
	c := &view.Case{ID: "1", Number: "ward-260302-0001"}
	c.Result.Overdue = true
	n := workNotification{now: now, items: []workItem{{Topic: view.TopicDue, Case: c, WarnsOf: now.Add(time.Hour)}}}
	if heading := n.heading(&i18n.Printer{Lang: i18n.EN}, view.TopicDue, false); heading != "Late or due soon:" {
		t.Errorf("the heading is %q", heading)
	}
}

func TestOfficerIsToldThatACaseCameBackBecauseItsResultWasWrong(t *testing.T) {
	if remark := returnRemark(nil, &history.Entry{Reissues: true}).In("en"); !strings.Contains(remark, "result was wrong") {
		t.Errorf("the remark is %q", remark)
	}
}
