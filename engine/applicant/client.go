package applicant

import (
	"context"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/apicall/snapshot"
	"github.com/motcua/motcua/engine/view"
)

// Client reads and acts on the cases of one applicant. Create a Client with [WithLogin] or [WithReceipt]. A Client is
// immutable, cheap to make and safe for concurrent use.
//
// In its methods, the ref parameter identifies a case, either by its full number or by the key that it was filed with
// ([Application.Key]).
type Client struct {
	operator *engine.Client // has unrestricted rights, and carries the response language
	who      snapshot.Applicant
}

// WithLogin returns a client for an applicant who has signed in to a [view.Service]. id is any text that identifies the
// applicant uniquely within the service. The ID is personal data, so it is stored outside the journal. If id is empty,
// the client can only list districts and the procedures that they offer.
//
// The service must have ForApplicants set, and must not be modified afterwards. The client is limited to the service's
// districts and procedures, and can never open or see a confidential case.
func WithLogin(eng *engine.Engine, service *view.Service, id string) *Client {
	return &Client{
		operator: eng.Operator(),
		who:      snapshot.Applicant{Service: service, Login: id},
	}
}

// WithReceipt returns a client for an applicant who has not signed in, but has the case number and the code printed on
// a receipt. It returns the same ErrUnauthenticated for an unknown number as for a wrong code. A public front end must
// rate-limit these attempts, as Access.TryReceipt in package signin does.
//
// The number may be typed as it is printed ("Số: H29-261201-0001/TNHS"), with any spaces and dashes. The office's code
// ("H29") may be omitted if only one office has such a number.
//
// A receipt can be lost, and officers can read its code, so the client is more restricted than a client from
// [WithLogin]:
//
//   - It has access to one case only, and cannot file or withdraw an application.
//   - It can download the result only if the applicant chose to get the result online.
//   - For a confidential case, it does not see the office's reasons or any issued document.
//   - It is refused a confidential case from before a restore, until the database is approved.
func WithReceipt(ctx context.Context, eng *engine.Engine, number, code string) (*Client, error) {
	operator := eng.Operator()
	ctx, call, err := apicall.Begin(ctx, apicall.Unwrap(operator), apicall.Query)
	if err != nil {
		return nil, err
	}

	key, err := call.ByReceipt(ctx, number, code)
	if err != nil {
		return nil, withoutDetails(err)
	}
	return &Client{operator: operator, who: snapshot.Applicant{Receipt: key}}, nil
}

// InLanguage returns a copy of the client that responds in the given language. By default, a client uses the engine's
// language.
func (c *Client) InLanguage(lang i18n.Lang) *Client {
	return &Client{operator: c.operator.InLanguage(lang), who: c.who}
}

// begin starts an engine call on behalf of the applicant. The call can read every case, because it has the operator's
// unrestricted rights. Before showing anything that is not public, the caller must therefore check with [Client.own]
// that the case belongs to the applicant.
func (c *Client) begin(ctx context.Context, mode apicall.Mode) (context.Context, *apicall.Call, error) {
	if err := c.who.Check(); err != nil {
		return ctx, nil, err
	}
	return apicall.Begin(ctx, apicall.Unwrap(c.sender("")), mode)
}

// sender returns an engine client that sends commands to the given district in this applicant's name. Pass "" for calls
// that need no district, such as uploads.
//
// The returned client does not check that a case belongs to the applicant, and its errors may contain details that the
// applicant must not see.
func (c *Client) sender(district string) *engine.Client {
	return apicall.ForApplicant(c.operator.InDistrict(district), c.who)
}

// requirePerson returns an error unless the client represents a particular applicant, identified by a receipt or a
// login. The error is ErrDenied if a portal created the client with an empty login ID.
func (c *Client) requirePerson() error {
	if err := c.who.Check(); err != nil {
		return err
	}
	if !c.who.IsReceipt() && c.who.Login == "" {
		return errNobody()
	}
	return nil
}
