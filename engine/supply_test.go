package engine_test

import (
	"errors"
	"io"
	"iter"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/i18n"
	. "github.com/motcua/motcua/engine/internal/testcity"
)

// uploads yields a file for each document, with a content that is repeated.
func uploads(content string, documents ...string) iter.Seq2[engine.Upload, error] {
	return func(yield func(engine.Upload, error) bool) {
		for _, name := range documents {
			if !yield(engine.Upload{Document: name, Name: "scan.pdf", Content: strings.NewReader(content)}, nil) {
				return
			}
		}
	}
}

func TestAnApplicantSendsAttachmentsWithTheCodeOnTheSlip(t *testing.T) {
	const pdf = "%PDF-1.7 a scan"
	ctx, attachments := t.Context(), &memory.Attachments{}
	c := CityWith(t, engine.Config{Store: memory.New(memory.Config{Virtual: true}), Attachments: attachments}, WithSupplement.Replace(ProcedureTexts["permit"]))
	var ids, numbers, codes [2]string
	for i := range ids {
		o := PermitOpening("")
		o.Input["form"] = engine.OnPaper
		a, err := c.OpenCase(ctx, o)
		Must(t, err)
		c.Act(a.Case, "request", "an")
		slip, err := c.Slip(ctx, engine.SlipQuery{Kind: "supplement_request", Case: a.Case})
		Must(t, err)
		ids[i], numbers[i], codes[i] = a.Case, a.Number, slip.Code
	}
	refused := func(what string, kind error, number string, files iter.Seq2[engine.Upload, error]) {
		t.Helper()
		before := len(c.Entries("ward", ids[0])) + len(c.Entries("ward", ids[1]))
		if _, err := c.Supply(ctx, number, codes[0], "", files, i18n.EN); !errors.Is(err, kind) || len(c.Entries("ward", ids[0]))+len(c.Entries("ward", ids[1])) != before {
			t.Errorf("%s: %v", what, err)
		}
	}
	refused("another case", engine.ErrUnauthenticated, numbers[1], uploads(pdf, "plan", "item-1"))
	refused("a script", engine.ErrInvalid, numbers[0], uploads("<svg onload=alert(1)>", "plan", "item-1"))
	refused("an empty file", engine.ErrInvalid, numbers[0], uploads("", "plan", "item-1"))
	refused("a paper that the case has", engine.ErrInvalid, numbers[0], uploads(pdf, "form", "plan", "item-1"))
	refused("a large file", engine.ErrInvalid, numbers[0], uploads(pdf+strings.Repeat(" ", engine.MaxSupplyFileSize-len(pdf)+1), "plan", "item-1"))
	if stored, err := attachments.Unattached(ctx, time.Now().Add(time.Hour)); err != nil || len(stored) > 0 {
		t.Errorf("%d files were stored: %v", len(stored), err)
	}
	refused("only some", engine.ErrInvalid, numbers[0], uploads(pdf, "plan"))
	refused("too many", engine.ErrInvalid, numbers[0], uploads(pdf, slices.Repeat([]string{"plan", "item-1"}, 11)...))
	refused("a broken connection", io.ErrUnexpectedEOF, numbers[0], func(yield func(engine.Upload, error) bool) { yield(engine.Upload{}, io.ErrUnexpectedEOF) })

	progress, err := c.Supply(ctx, numbers[0], codes[0], "", uploads(pdf, "plan", "item-1", "plan"), i18n.EN)
	Must(t, err)
	last := c.CaseOf("ward", ids[0]).Journal[2]
	if progress.State != "check" || readAttachment(c, "ward", ids[0], "plan.2") != pdf || !strings.Contains(last.Message, "from the look-up page") {
		t.Errorf("%s: %s", progress.State, last.Message)
	}
	refused("again", engine.ErrInvalid, numbers[0], uploads(pdf, "plan", "item-1"))
	c.CheckAudit()

	for try := 0; !errors.Is(err, engine.ErrQuota); try++ { // failed attempts cannot fill the disk
		if _, err = c.Supply(ctx, numbers[1], codes[1], "", uploads(pdf, slices.Repeat([]string{"plan"}, 20)...), i18n.EN); try > 30 {
			t.Fatalf("no end: %v", err)
		}
	}
}

// The procedure decides what an upload does. It never makes a move that is not the applicant's.
func TestAProcedureCanHaveTheDeskCheckAnUpload(t *testing.T) {
	const desks = `supplied: {title: Đã bổ sung | Supplied, by: desk, needs: ["form?", "plan?"], to: check}`
	for moves, isChecked := range map[string]bool{desks: false, desks + "\n      send: {title: Gửi | Send, by: applicant, needs: [\"plan?\"]}": true} {
		permit := strings.NewReplacer(strings.Replace(desks, "by: desk", "by: [applicant, desk]", 1), moves).Replace(WithSupplement.Replace(ProcedureTexts["permit"]))
		c, ctx := CityWith(t, engine.Config{Store: memory.New(memory.Config{Virtual: true}), Attachments: &memory.Attachments{}}, permit), t.Context()
		o := PermitOpening("")
		o.Input["form"] = engine.OnPaper
		a, err := c.OpenCase(ctx, o)
		Must(t, err)
		c.Act(a.Case, "request", "an")
		slip, err := c.Slip(ctx, engine.SlipQuery{Kind: "supplement_request", Case: a.Case})
		Must(t, err)
		seen, err := c.Receipt(ctx, a.Number, slip.Code, i18n.EN)
		Must(t, err)
		progress, err := c.Supply(ctx, a.Number, slip.Code, seen.Base, uploads("%PDF-1.7 blurred", "plan", "item-1"), i18n.EN)
		if !isChecked {
			if !errors.Is(err, engine.ErrInvalid) {
				t.Errorf("the desk's move: %v", err)
			}
			continue
		}
		Must(t, err)
		Must(t, c.RunOnce(ctx))
		_, err = c.Do(ctx, a.Case, engine.Command{
			Event: "hand_back", Actor: "an",
			Input: map[string]any{"lacks": []string{"plan"}, engine.Reason: "mờ"},
		})
		Must(t, err)
		if _, err := c.Supply(ctx, a.Number, slip.Code, seen.Base, uploads("%PDF-1.7 blurred", "plan"), i18n.EN); !errors.Is(err, engine.ErrConflict) {
			t.Errorf("the answer to the first request, sent again: %v", err)
		}
		again, err := c.Receipt(ctx, a.Number, slip.Code, i18n.EN)
		if err != nil || progress.State != "lacking" || len(again.Uploads) != 1 {
			t.Errorf("in %s, then asked for %v: %v", progress.State, again.Uploads, err)
		}
	}
}
