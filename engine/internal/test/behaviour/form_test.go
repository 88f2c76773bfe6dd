package behaviour

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/folder"
	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/applicant"
	"github.com/motcua/motcua/engine/errs"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/view"
)

const permitWithLimits = `language: 1
procedure: permit
version: 1
title: Awning
legal: {basis: [Bylaw 7]}
roles: {desk: Desk, boss: Boss, police: Police}
documents:
  photo: {title: Photo, help: Taken from the street.}
  costs: {title: Costs, accept: [xlsx], max_size: 1 KB}
data:
  owner: {type: string, personal: true, title: Owner, min: 2, max: 40}
  width: {type: decimal, title: Width, help: In metres., min: 0.5, max: 12}
  lit: {type: boolean, title: Lit}
  online: {type: boolean, title: Filed online}
  listed: {type: boolean, title: A listed building, by: office}
timers:
  legal:
    title: Limit
    basis: [Bylaw 7]
    within:
      - {when: has(data.listed) && data.listed, within: 8 working days}
      - {within: 3 working days}
open: {title: Apply, by: [applicant, desk], needs: [owner, "width?", "lit?", "photo?", "costs?", "online?", "listed?"], to: check}
states:
  check:
    owner: desk
    duty: Check
    within: 1 working day
    transitions:
      grant: {title: Grant, issues: result, to: done}
      more: {title: More time, needs: [reason], at_most: 1, extends: {legal: 2 working days}}
  done: {title: Done, outcome: done}
`

func cityWithLimits(t *testing.T) *City {
	config := engine.Config{Store: memory.New(memory.Config{Virtual: true}), Attachments: folder.NewAttachments(t.TempDir())}
	c := CityWith(t, config, permitWithLimits)
	Must(t, c.Advance(t.Context(), Monday))
	return c
}

func awning(actor string, input map[string]any) engine.Opening {
	input["owner"] = "Mai Lan"
	return engine.Opening{Procedure: "permit", Command: engine.Command{Actor: actor, Input: input}}
}

// formOf returns the form of the first option. ref is empty for the opening.
func formOf(c *City, ref, actor, event string) view.Form {
	c.T.Helper()
	draft := engine.Opening{Procedure: "permit", Command: engine.Command{Actor: actor, Event: event}}
	doc, err := optionsOf(c.T.Context(), c.Client, ref, draft)
	Must(c.T, err)
	return doc.Options[0].Form
}

// refusedKeys lists the bad inputs of a refusal, each with its code.
func refusedKeys(t *testing.T, err error) string {
	t.Helper()
	refused, ok := errors.AsType[*errs.RefusedError](err)
	if !ok {
		Must(t, err)
		return ""
	}

	var keys []string
	for _, bad := range refused.Fields {
		keys = append(keys, fmt.Sprint(bad.Field, ":", bad.Code))
	}
	slices.Sort(keys)
	return strings.Join(keys, " ")
}

func TestApplicantsFormSchemaOmitsStaffOnlyFields(t *testing.T) {
	c := cityWithLimits(t)
	var want bytes.Buffer
	Must(t, json.Compact(&want, []byte(`{"type": "object", "properties": {
		"owner": {"title": "Owner", "type": "string", "minLength": 2, "maxLength": 40},
		"width": {"title": "Width", "description": "In metres.", "type": "number", "minimum": 0.5, "maximum": 12},
		"lit": {"title": "Lit", "type": "boolean", "oneOf": [{"const": true, "title": "Yes"}, {"const": false, "title": "No"}]},
		"photo": {"title": "Photo", "description": "Taken from the street.", "type": "array", "items": {"type": "string"}, "maxItems": 60,
			"x-upload": {"types": ["application/pdf", "image/jpeg", "image/png"], "max_bytes": 20971520}},
		"costs": {"title": "Costs", "type": "array", "items": {"type": "string"}, "maxItems": 60,
			"x-upload": {"types": ["application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"], "max_bytes": 1024}}
	}, "required": ["owner"], "additionalProperties": false}`)))

	theirs, desks := formOf(c, "", engine.ActorApplicant, ""), formOf(c, "", "binh", "")
	if got, err := json.Marshal(theirs); err != nil || string(got) != want.String() {
		t.Errorf("got  %s, %v\nwant %s", got, err, &want)
	}
	if desks.Field("listed") == nil || desks.Field("online") == nil || desks.Field("photo").Limits != "" {
		t.Errorf("the desk's form is %+v", desks)
	}
	for key, want := range map[string]string{
		"owner": "From 2 to 40 characters.",
		"width": "From 0.5 to 12.",
		"lit":   "",
		"photo": "PDF, JPEG or PNG, up to 20 MB each.",
		"costs": "XLSX, up to 1 KB each.",
	} {
		if got := theirs.Field(key).Limits; got != want {
			t.Errorf("the limits of %s are %q, want %q", key, got, want)
		}
	}
}

func TestApplicantCannotSetFieldsThatDetermineDueDate(t *testing.T) {
	c := cityWithLimits(t)
	_, err := c.OpenCase(t.Context(), awning(engine.ActorApplicant, map[string]any{"listed": true, "online": false, "width": 13}))
	if got := refusedKeys(t, err); got != "listed:not_accepted online:not_accepted width:invalid" {
		t.Errorf("refused: %s", got)
	}

	opened, err := c.OpenCase(t.Context(), awning(engine.ActorApplicant, map[string]any{}))
	Must(t, err)
	row := c.CaseOf("ward", opened.Case)
	due := c.Row("ward", opened.Case).Timer("legal").Due
	if day := row.Calendar.DateOf(due).String(); day != "2026-03-05" || row.Values.Text("online") != "true" {
		t.Errorf("due on %s, with %v", day, row.Values)
	}
	c.CheckAudit()
}

// zippedDocument returns a file of Word or Excel whose main part has the given size.
func zippedDocument(t *testing.T, mainPart string, size int) string {
	var file strings.Builder
	archive := zip.NewWriter(&file)
	Must(t, ErrOf(archive.Create("[Content_Types].xml")))
	part, err := archive.CreateHeader(&zip.FileHeader{Name: mainPart, Method: zip.Store})
	Must(t, err)
	Must(t, ErrOf(part.Write(make([]byte, size))))
	Must(t, archive.Close())
	return file.String()
}

func TestUploadTypeAndSizeLimitsApplyToApplicantsButNotOfficers(t *testing.T) {
	c := cityWithLimits(t)
	citizen := applicant.WithLogin(c.Engine, &view.Service{Name: "portal", District: "ward", ForApplicants: true}, "lan")
	table := zippedDocument(t, "xl/workbook.xml", 1)
	atLimit := zippedDocument(t, "xl/workbook.xml", 1+1024-len(table))
	overLimit := zippedDocument(t, "xl/workbook.xml", 2+1024-len(table))

	for name, files := range map[string]struct {
		photo, costs []string
		want         string
	}{
		"the right files":     {[]string{"\xff\xd8\xff", "%PDF-1.7"}, []string{atLimit}, ""},
		"a letter as a table": {nil, []string{zippedDocument(t, "word/document.xml", 1)}, "costs:invalid"},
		"one byte too many":   {nil, []string{table, overLimit}, "costs:invalid"},
		"both wrong":          {[]string{"%PDF-1.7", table}, []string{"%PDF-1.7"}, "costs:invalid photo:invalid"},
	} {
		citizens, desks := map[string]any{"owner": "Mai Lan"}, map[string]any{}
		for document, contents := range map[string][]string{"photo": files.photo, "costs": files.costs} {
			var citizensIDs, desksIDs []string
			for _, content := range contents {
				own, err := citizen.Upload(t.Context(), "claims-to-be.xlsx", strings.NewReader(content))
				Must(t, err)
				scan, err := c.Upload(t.Context(), strings.NewReader(content))
				Must(t, err)
				citizensIDs, desksIDs = append(citizensIDs, own.ID), append(desksIDs, scan.ID)
			}
			citizens[document], desks[document] = citizensIDs, desksIDs
		}

		_, err := citizen.Apply(t.Context(), applicant.Application{District: "ward", Procedure: "permit", Input: citizens})
		if got := refusedKeys(t, err); got != files.want {
			t.Errorf("%s: refused %q, want %q", name, got, files.want)
		}
		if _, err := c.OpenCase(t.Context(), awning("binh", desks)); err != nil {
			t.Errorf("%s, at the desk: %v", name, err)
		}
	}
}

func TestDownloadExtensionFollowsContentNotUploadedName(t *testing.T) {
	c := cityWithLimits(t)
	table, err := c.Upload(t.Context(), strings.NewReader(zippedDocument(t, "xl/workbook.xml", 1)))
	Must(t, err)
	opened, err := c.OpenCase(t.Context(), awning(engine.ActorApplicant, map[string]any{"costs": table.Named("costs.hta").ID}))
	Must(t, err)

	file, err := c.Attachment(t.Context(), opened.Case, "costs")
	Must(t, err)
	defer file.Close()
	if file.SaveAs != opened.Number+"-costs.xlsx" || !strings.HasSuffix(file.Type, ".sheet") || file.Type != table.Type {
		t.Errorf("%+v is saved as %s", file.Attachment, file.SaveAs)
	}
}

func TestBuiltinFormFieldsShowTheirLimitsAndChoices(t *testing.T) {
	c := cityWithLimits(t)
	opened, err := c.OpenCase(t.Context(), awning("binh", map[string]any{"photo": engine.OnPaper}))
	Must(t, err)
	if more := formOf(c, opened.Case, "binh", "more").Field("extend-legal"); Deref(more).Limits != "At most 2 working days." {
		t.Errorf("the extension is %+v", more)
	}

	erasable := func(actor string) (names []string) {
		field := formOf(c, opened.Case, actor, engine.Erase).Field("field")
		if field == nil || !field.Required {
			t.Fatalf("the form of an erasure asks for %+v", field)
		}
		for _, choice := range field.Choices {
			names = append(names, choice.Value)
		}
		slices.Sort(names)
		return names
	}
	if got := erasable("an"); !slices.Equal(got, []string{"applicant", "owner", "photo"}) {
		t.Errorf("the head may erase %q", got)
	}
	if got := erasable("binh"); got != nil {
		t.Errorf("an officer who may not erase is offered %q", got)
	}

	erasure := engine.Command{Event: engine.Erase, Actor: "an", Input: map[string]any{"field": "photo", "reason": "Asked for"}}
	tried, err := c.Options(t.Context(), opened.Case, erasure)
	if err != nil || !tried.Options[0].Possible || !tried.Options[0].Form[0].IsGiven {
		t.Errorf("the complete form: %+v, %v", tried.Options, err)
	}
	Must(t, ErrOf(c.Do(t.Context(), opened.Case, erasure)))
	if got := erasable("an"); !slices.Equal(got, []string{"applicant", "owner"}) {
		t.Errorf("afterwards the head may erase %q", got)
	}
}
