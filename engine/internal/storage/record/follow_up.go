package record

import "github.com/google/uuid"

// AnswerAtOpening is the purpose of the command that answers an applicant who stands at the counter, as part of the
// opening. It asks for the missing documents, or declines the application.
const AnswerAtOpening = "lacks"

// FollowUpID returns the ID of the command that the engine sends for purpose, straight after the command opening.
func FollowUpID(opening uuid.UUID, purpose string) uuid.UUID {
	return uuid.NewSHA1(opening, []byte(purpose))
}
