package main

import (
	"errors"
	"html/template"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/view"
)

var inputs = template.Must(template.New("").Parse(`{{range .Form}}
<label>{{.Title}} <small>{{.Limits}} {{.Help}}</small>
  {{if .Choices}}<select name="{{.Name}}"><option>{{range .Choices}}<option value="{{.Value}}">{{.Title}}{{end}}</select>
  {{else}}<input name="{{.Name}}"{{if .Required}} required{{end}}>{{end}}
</label>{{end}}`))

// commandOf turns the answers that a browser has posted into a command.
func commandOf(option view.Option, posted url.Values) engine.Command {
	input := map[string]any{}
	for _, field := range option.Form {
		input[field.Name] = posted[field.Name] // text will do for any type, and an empty answer is none
	}
	return engine.Command{Event: option.Event, Input: input}
}

func TestPostedHTMLFormIsConvertedToCommandAndEmptyRequiredFieldIsReported(t *testing.T) {
	ctx := t.Context()
	s := applied(t, demoCouncil())
	check(t, s.engine.RunOnce(ctx))
	alice := s.officer("alice@ambridge.gov.uk")
	seen, err := alice.Case(ctx, reference)
	check(t, err)
	option := seen.Next[slices.IndexFunc(seen.Next, func(o view.Option) bool { return o.Event == "reject" })]

	var page strings.Builder
	check(t, inputs.Execute(&page, option))
	if !strings.Contains(page.String(), `<input name="reason" required>`) {
		t.Errorf("the form is %s", &page)
	}

	posted, problems := url.Values{"reason": {""}}, map[string]string{}
	_, err = alice.Do(ctx, reference, commandOf(option, posted))
	if refused, ok := errors.AsType[*errs.RefusedError](err); ok {
		for _, bad := range refused.Fields {
			problems[bad.Field] = bad.Detail // show it beside that field
		}
	}
	if len(problems) != 1 || problems["reason"] == "" {
		t.Errorf("%v has the problems %q", err, problems)
	}

	posted.Set("reason", "The site plan has no scale")
	result, err := alice.Do(ctx, reference, commandOf(option, posted))
	if err != nil {
		t.Fatal(err)
	}
	if answer, err := alice.Describe(ctx, result); err != nil || answer.Entry.To != "invalid" {
		t.Errorf("Do with a reason = %+v, %v; want a move to the state “invalid”", answer.Entry, err)
	}
}
