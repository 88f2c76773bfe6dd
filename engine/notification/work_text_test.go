package notification

import (
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/view"
)

func TestEveryReminderOfACaseIsSent(t *testing.T) {
	c := &view.Case{ID: "1", Number: "ward-260302-0001"}
	n := workNotification{items: []workItem{
		{Topic: view.TopicReminder, Case: c, Remark: "Chi asks"},
		{Topic: view.TopicReminder, Case: c, Remark: "Gam asks"},
	}}
	if text := n.notification("en").Text; !strings.Contains(text, "Chi asks") || !strings.Contains(text, "Gam asks") {
		t.Errorf("the text is:\n%s", text)
	}
}
