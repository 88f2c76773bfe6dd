package notification

import "github.com/motcua/motcua/engine/view"

// OfficerTopics lists the notification topics that an officer can turn on or off, most urgent first.
var OfficerTopics = []view.Topic{
	view.TopicReminder, view.TopicReturned, view.TopicDue, view.TopicDigest, view.TopicLate,
}
