package httpapi

import (
	"regexp"
	"strings"

	"github.com/motcua/motcua/adapters/httpapi/internal/wire"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/view"
)

// commandOf converts a request's form into an engine command. The key parameter is the Idempotency-Key header, or "".
func commandOf(form *wire.Form, event, key string) engine.Command {
	return engine.Command{
		ID: key, Event: event, For: form.For, Input: form.Input, Clear: form.Clear, Finding: form.Finding,
		Exclude: form.Exclude, Namesakes: form.Namesakes,
	}
}

// openingOf converts the body of a request to open a case into the engine's command. The id parameter is the
// Idempotency-Key header, or "".
//
// A client may also give the case a unique key of its own choosing, in body.Key. That key already makes retries safe,
// so the header is then ignored.
func openingOf(body *wire.Opening, id string) engine.Opening {
	// Do not treat having both as an error, because many clients send an Idempotency-Key with every request.
	if body.Key != "" {
		id = ""
	}

	return engine.Opening{
		Command:   commandOf(&body.Form, "", id),
		Procedure: body.Procedure,
		Key:       body.Key,
		Follows:   body.Follows,
		Applicant: body.Applicant,
		Received:  body.Received,
	}
}

func (c *call) openCase(
	in *struct {
		wire.IdempotencyParam
		Body wire.Opening
	},
) (doc view.CommandResult, err error) {
	return c.answer(c.within(in.Body.District).OpenCase(c.ctx(), openingOf(&in.Body, in.Key)))
}

// answer builds the response body for a command on a case. It also saves the case's URL and ETag for the response
// headers. A handler passes it the two results of executing the command; a non-nil error is returned unchanged.
func (c *call) answer(result engine.Result, err error) (doc view.CommandResult, _ error) {
	if err != nil {
		return doc, err
	}

	doc, err = c.client.Describe(c.ctx(), result)
	c.location = "/cases/" + doc.ID
	c.etag = doc.ETag
	return doc, err
}

func (c *call) showOpeningOptions(in *struct{ Body wire.Opening }) (doc view.Options, err error) {
	return c.redactOptions(c.within(in.Body.District).OpeningOptions(c.ctx(), openingOf(&in.Body, "")))
}

// redactOptions removes the caller's input, which may be personal data, from a list of a case's actions. The input may
// be quoted in the messages that say why an action is not allowed. The list is modified in place.
//
// It passes the error through unchanged, so that it can wrap a call to the engine.
func (c *call) redactOptions(doc view.Options, err error) (view.Options, error) {
	for i := range doc.Options {
		if r := doc.Options[i].Refusal; r != nil {
			c.redactRefusal(r)
		}
	}
	return doc, err
}

func (c *call) showOptions(
	in *struct {
		wire.CaseParam
		wire.AsOfParam
		Body wire.Draft
	},
) (doc view.Options, err error) {
	draft := commandOf(&in.Body.Form, in.Body.Event, "")
	return c.redactOptions(c.client.Options(c.ctx(), in.Case, draft))
}

// etagPattern matches the ETag of a case in an If-Match header, with or without quotes.
var etagPattern = regexp.MustCompile(`^("[0-9]+-[0-9a-f]+"|[0-9]+-[0-9a-f]+)$`)

func (c *call) doCommand(
	in *struct {
		wire.CaseParam
		wire.IdempotencyParam
		Match string `header:"If-Match" maxLength:"64" doc:"The ETag of the case as the caller last saw it: the etag field, with or without quotes. The command fails with 412 if the case has changed since. A program's transition fails with 428 if this header is missing" example:"\"3-9f2c1a7be0d34455\""`
		Body  wire.Command
	},
) (doc view.CommandResult, err error) {
	cmd := commandOf(&in.Body.Form, in.Body.Event, in.Key)
	// Reject an empty If-Match header. Treating it as absent would silently skip the check that the client asked for.
	hasHeader := len(c.r.Header.Values("If-Match")) > 0
	if etagPattern.MatchString(in.Match) {
		cmd.IfMatch = strings.Trim(in.Match, `"`)
	} else if hasHeader && in.Match != "*" {
		return doc, c.invalid("header.If-Match", "must be an ETag of the case, such as \"3-9f2c1a7be0d34455\"")
	}

	result, err := c.client.Do(c.ctx(), in.Case, cmd)
	return c.answer(result, err)
}

func (c *call) reassign(in *struct{ Body wire.Takeover }) (doc view.Reassignment, err error) {
	reassignment := engine.Reassignment{From: in.Body.From, To: in.Body.To, DryRun: in.Body.DryRun}
	return c.within(in.Body.District).Reassign(c.ctx(), reassignment)
}

func (c *call) migrate(in *struct{ Body wire.VersionMove }) (doc view.Migration, err error) {
	body := &in.Body
	return c.client.InDistrict(body.District).Migrate(c.ctx(), engine.Migration{
		Procedure:        body.Procedure,
		From:             body.From,
		To:               body.To,
		States:           body.States,
		WaivedConditions: body.WaivedConditions,
		ReceivedFrom:     body.ReceivedFrom,
		Reason:           body.Reason,
		DryRun:           !body.Apply,
	})
}
