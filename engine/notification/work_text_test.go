package notification

import (
	"fmt"
	"strings"
	"testing"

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
