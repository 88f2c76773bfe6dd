package notification

import "github.com/motcua/motcua/engine/view"

// OfficerTopics are the topics among which an officer chooses, the most urgent first.
var OfficerTopics = []view.Topic{
	view.TopicReminder, view.TopicReturned, view.TopicDue, view.TopicDigest, view.TopicLate,
}
