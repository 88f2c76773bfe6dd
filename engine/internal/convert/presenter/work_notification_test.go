package presenter_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

var topics = []view.Topic{view.TopicReminder, view.TopicDue}

func TestNotificationIncludesEveryReminderForSameCase(t *testing.T) {
	c := &view.Case{ID: "1", Number: "ward-260302-0001"}
	n := presenter.WorkNotification{Items: []presenter.WorkItem{
		{Topic: view.TopicReminder, Case: c, Remark: "Chi asks"},
		{Topic: view.TopicReminder, Case: c, Remark: "Gam asks"},
	}}
	if text := n.Compose("en", topics).Text; !strings.Contains(text, "Chi asks") || !strings.Contains(text, "Gam asks") {
		t.Errorf("the text is:\n%s", text)
	}
}

func TestNotificationListsAllRemindersEvenIfTheyExceedItsMaximumRowCount(t *testing.T) {
	var n presenter.WorkNotification
	for i := range presenter.NotificationRows + 1 {
		c := &view.Case{ID: fmt.Sprint(i), Number: fmt.Sprintf("ward-260302-%04d", i+1)}
		n.Items = append(n.Items, presenter.WorkItem{Topic: view.TopicReminder, Case: c, Remark: "Chi asks"})
	}

	text := n.Compose("en", topics).Text
	if strings.Count(text, "Chi asks") != len(n.Items) || strings.Contains(text, " more") {
		t.Errorf("the text does not list all %d reminders:\n%s", len(n.Items), text)
	}
}

func TestOverdueCaseIsNotListedAsDueSoonWhenItsStepIsNearlyDue(t *testing.T) {
	now := time.Date(2026, time.March, 4, 9, 0, 0, 0, time.UTC)
	c := &view.Case{ID: "1", Number: "ward-260302-0001"}
	c.Result.Overdue = true
	cal, err := procedures.Calendar("weekdays")
	if err != nil {
		t.Fatal(err)
	}
	n := presenter.WorkNotification{Now: now, Calendar: cal, Items: []presenter.WorkItem{{Topic: view.TopicDue, Case: c, WarnsOf: now.Add(time.Hour)}}}
	if text := n.Compose("en", topics).Text; !strings.Contains(text, "Late or due soon:") {
		t.Errorf("the text is:\n%s", text)
	}
}

func TestOfficerIsToldThatACaseCameBackBecauseItsResultWasWrong(t *testing.T) {
	if remark := presenter.ReturnRemark(nil, &history.Entry{Reissues: true}).In("en"); !strings.Contains(remark, "result was wrong") {
		t.Errorf("the remark is %q", remark)
	}
}
