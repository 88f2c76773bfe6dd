package mail

import (
	"errors"
	"fmt"
	"net/textproto"
	"regexp"
	"strings"

	"github.com/motcua/motcua/engine/errs"
)

// The steps of an SMTP transaction, as errors name them.
const (
	stepSender    = "MAIL FROM"
	stepRecipient = "RCPT TO"
	stepData      = "DATA"
	stepEnd       = "the end of the message"
)

var (
	// enhancedCode matches the RFC 3463 status code, such as 5.1.1, with which the text of an SMTP reply may begin.
	enhancedCode = regexp.MustCompile(`^[45]\.\d{1,3}\.\d{1,3}\b`)
	// aboutAddress matches the RFC 3463 codes for an address that is invalid or does not exist. aboutMailbox matches
	// the codes for a mailbox that cannot accept the message, for example because it is full.
	aboutAddress = regexp.MustCompile(`^.\.(1\.([1-46]|10)|2\.1)$`)
	aboutMailbox = regexp.MustCompile(`^.\.2\.[023]$`)
	// aboutRelaying matches the words with which servers refuse to carry a client's mail to other domains.
	aboutRelaying = regexp.MustCompile(`(?i)(^|\s)(relay|authenticat)`)
)

// refusal is a negative reply of the SMTP server.
type refusal struct {
	step   string
	code   int    // such as 550
	status string // the RFC 3463 code, or ""
	text   string // may contain personal data, so Error omits it
}

// asRefusal converts the server's negative reply at the given step to a *refusal. It returns any other error, or nil,
// unchanged. It removes recipient from the reply, so that no pattern can match within the address.
func asRefusal(step string, err error, recipient string) error {
	reply, ok := errors.AsType[*textproto.Error](err)
	if !ok {
		return err
	}
	text := strings.ReplaceAll(reply.Msg, recipient, "")
	return &refusal{step: step, code: reply.Code, status: enhancedCode.FindString(text), text: text}
}

func (r *refusal) Error() string {
	return strings.TrimSpace(fmt.Sprintf("the SMTP server answered %s with the code %d %s", r.step, r.code, r.status))
}

// classify wraps r in the error that tells the engine whether to retry; see [Sender.SendNotification].
//
// Many servers refuse the recipient when the sender is at fault, and no code tells the two apart reliably. So the
// refusal of a recipient concerns that address only if acceptsOthers reports that the server takes other mail.
func (r *refusal) classify(acceptsOthers func() bool) error {
	isClosing := r.code == 421
	isCongested := strings.HasSuffix(r.status, ".4.5") // or the sender's quota is used up
	isAboutMessage := !isClosing && !isCongested && (r.step == stepEnd || (r.step == stepRecipient && acceptsOthers()))

	switch {
	case !isAboutMessage:
		return &errs.UnreachableError{Err: r}
	case r.code < 500: // temporary
		return r
	case aboutAddress.MatchString(r.status): // a server may check the address only at the end of the message
		return &errs.RejectedError{Err: r, IsAddress: true}
	case r.step == stepEnd || r.code == 552 || aboutMailbox.MatchString(r.status):
		return &errs.RejectedError{Err: r}
	case aboutRelaying.MatchString(r.text):
		// The server takes mail only for its own domains. Keep the message until the operator has set up a login.
		return r
	}
	return &errs.RejectedError{Err: r, IsAddress: true}
}
