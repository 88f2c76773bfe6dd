package applicant

import (
	"context"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/core/snapshot"
	"github.com/motcua/motcua/engine/view"
)

// Client acts for one applicant. It is immutable, cheap to make and safe for concurrent use.
//
// A parameter named ref is the whole number of a case, or its key.
type Client struct {
	operator *engine.Client // in the client's language
	who      snapshot.Applicant
}

// WithLogin returns the client of a user whom a service, such as a portal, has signed in. id is any text that is
// unique to that person in the service. It is personal data, and is stored outside the journal. With an empty id, the
// client reads only districts and offers.
//
// The service must have ForApplicants, and must not be changed afterwards. It limits the client to its districts and
// procedures. No login can open or see a confidential case.
func WithLogin(eng *engine.Engine, service *view.Service, id string) *Client {
	return &Client{
		operator: eng.Operator(),
		who:      snapshot.Applicant{Service: service, Login: id},
	}
}

// WithReceipt returns the client of whoever has the number and the code on a receipt. An unknown number and a wrong
// code give the same ErrUnauthenticated. A front end that is open to the public must limit the attempts, as package
// signin does.
//
// The number may be written as the receipt prints it ("Số: H29-261201-0001/TNHS"), with any spaces and dashes, and
// without the office's code if only one office has such a number.
//
// A receipt proves less than a login, because it can be lost and officers can read its code. So it opens one case,
// and cannot apply or withdraw. It opens the files of the result only if the applicant chose to get the result online.
// For a confidential case it gets no reason and no paper.
func WithReceipt(ctx context.Context, eng *engine.Engine, number, code string) (*Client, error) {
	operator := eng.Operator()
	ctx, call, err := core.Begin(ctx, core.Unwrap(operator), core.Query)
	if err != nil {
		return nil, err
	}

	key, err := call.ByReceipt(ctx, number, code)
	if err != nil {
		return nil, withoutDetails(err)
	}
	return &Client{operator: operator, who: snapshot.Applicant{Receipt: key}}, nil
}

// InLanguage returns a copy of the client whose responses are in a language. The default is the engine's.
func (c *Client) InLanguage(lang i18n.Lang) *Client {
	return &Client{operator: c.operator.InLanguage(lang), who: c.who}
}

// begin starts a call that reads with the operator's rights. Whatever it reads must therefore pass [Client.own], or be
// public.
func (c *Client) begin(ctx context.Context, mode core.Mode) (context.Context, *core.Call, error) {
	if err := c.who.Check(); err != nil {
		return ctx, nil, err
	}
	return core.Begin(ctx, core.Unwrap(c.sender("")), mode)
}

// sender returns the engine's client that sends this applicant's commands to a district, or to none for "". It does
// not check whose case a command is for, and its errors are the operator's.
func (c *Client) sender(district string) *engine.Client {
	return core.ForApplicant(c.operator.InDistrict(district), c.who)
}

// requirePerson returns ErrDenied for a service that has not said for whom it acts.
func (c *Client) requirePerson() error {
	if err := c.who.Check(); err != nil {
		return err
	}
	if !c.who.IsReceipt() && c.who.Login == "" {
		return errNobody()
	}
	return nil
}
