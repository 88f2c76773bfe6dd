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
	// aboutAddress matches the RFC 3463 codes for a recipient's address that is invalid or does not exist.
	aboutAddress = regexp.MustCompile(`^.\.1\.([1-46]|10)$`)
	// aboutRecipient matches the codes for a disabled mailbox, and for one that Exchange Online does not know.
	aboutRecipient = regexp.MustCompile(`^.\.[24]\.1$`)
	// aboutMailbox matches the codes for a mailbox that is full, or takes no message of this size.
	aboutMailbox = regexp.MustCompile(`^.\.2\.[23]$`)
)

// refusal is a negative reply of the SMTP server, without its text, which may contain personal data.
type refusal struct {
	step   string
	code   int    // such as 550
	status string // the RFC 3463 code, or ""
}

// asRefusal converts the server's negative reply at the given step to a *refusal. It returns any other error, or nil,
// unchanged.
func asRefusal(step string, err error) error {
	reply, ok := errors.AsType[*textproto.Error](err)
	if !ok {
		return err
	}
	return &refusal{step: step, code: reply.Code, status: enhancedCode.FindString(reply.Msg)}
}

func (r *refusal) Error() string {
	return strings.TrimSpace(fmt.Sprintf("the SMTP server answered %s with the code %d %s", r.step, r.code, r.status))
}

// classify wraps r in the error that tells the engine whether to retry; see [Sender.SendNotification].
//
// Many servers refuse the recipient when the sender is at fault. So the refusal of a recipient concerns that address
// only if acceptsOthers reports that the server takes other mail. Even then, the message is given up only if the status
// code names the recipient's address or mailbox.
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
	case r.step != stepRecipient: // after the message, any other status may be about the sender
		return r
	case aboutRecipient.MatchString(r.status):
		return &errs.RejectedError{Err: r, IsAddress: true}
	case aboutMailbox.MatchString(r.status):
		return &errs.RejectedError{Err: r}
	}
	return r // such as a refusal to relay, which the operator can mend
}
