package behaviour

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/view"
)

func TestUnusableContactDetailsAreRefused(t *testing.T) {
	c := StaffedCity(t)
	for contact, want := range map[string]string{
		"hoa@mail,example":                  "e-mail address is misspelt",
		"0912 345 678, hoa@mail":            "e-mail address is misspelt",
		"a@ex.example\r\nBcc: b@ex.example": "on one line",
		"0912 34":                           "8 to 15 digits",
		"01002224":                          "has 10 digits",
		"024 3825 1234":                     "",
		"hoa@mail.example":                  "",
		"0912 345 678, Zalo @hoa123":        "",
		"none":                              "",
	} {
		o := PermitOpening("")
		o.At, o.Input["phone"] = time.Time{}, contact
		_, err := c.OpenCase(t.Context(), o)
		if want == "" && err != nil || want != "" && (RefusalCode(err) != "needs" || !strings.Contains(err.Error(), want)) {
			t.Errorf("OpenCase with the contact %q = %v, want a “needs” refusal with %q (no error if that is empty)", contact, err, want)
		}
	}
}

func TestNewCaseCanBeReadAndListedEvenIfClockHasNotAdvanced(t *testing.T) {
	c := NewCity(t, memory.New(memory.Config{}), func() time.Time { return Monday })
	id := c.OpenNow()
	Must(t, ErrOf(c.Case(t.Context(), id)))
	if listed := c.FindCases("", view.Query{}); len(listed) != 1 {
		t.Errorf("listed: %+v", listed)
	}
}

// badInputs returns the bad inputs of a refusal, written "key:code".
func badInputs(err error) string {
	refused, ok := errors.AsType[*errs.RefusedError](err)
	if !ok {
		return fmt.Sprint(err)
	}

	var all []string
	for _, bad := range refused.Fields {
		all = append(all, bad.Field+":"+string(bad.Code))
	}
	return strings.Join(all, " ")
}

func TestCommandRefusalListsAllMissingInvalidAndUnexpectedInputFields(t *testing.T) {
	c, _, _ := cityWithAttachments(t)
	opening := PermitOpening("")
	opening.Input = map[string]any{"form": ScanID, "size": []int{1, 2}, "colour": "red", engine.KeyAnswer: 1}
	_, err := c.OpenCase(t.Context(), opening)
	if got := badInputs(err); got != "answer:not_accepted colour:not_accepted form:invalid name:missing size:invalid" {
		t.Errorf("an opening: %s", got)
	}

	opening.Input = map[string]any{"form": engine.OnPaper, "name": "B", "size": 3}
	opened, err := c.OpenCase(t.Context(), opening)
	Must(t, err)

	for _, step := range []struct {
		event string
		input map[string]any
		want  string
	}{
		{
			"more",
			map[string]any{engine.ExtendKey("legal"): "soon", engine.KeyStated: "noon", engine.KeyItems: "a photograph"},
			"extend-legal:invalid items:not_accepted reason:missing stated:invalid",
		},
		{"more", map[string]any{engine.ExtendKey("legal"): "2026-12-01"}, "extend-legal:invalid reason:missing"},
		{"consult", map[string]any{engine.UnitKey("other"): "desk", "form": 1}, "form:not_accepted unit-other:not_accepted"},
		{engine.Note, map[string]any{engine.KeyReason: struct{}{}, engine.KeyUnit: "desk"}, "reason:invalid unit:not_accepted"},
		{engine.ReceivedEarlier, map[string]any{engine.KeyStated: "noon"}, "reason:missing stated:invalid"},
		{engine.Erase, map[string]any{"size": 4}, "field:missing reason:missing size:not_accepted"},
	} {
		_, err := c.Do(t.Context(), opened.Case, engine.Command{Event: step.event, Actor: "an", Input: step.input})
		if got := badInputs(err); got != step.want {
			t.Errorf("%s: got %s, want %s", step.event, got, step.want)
		}
	}

	// A caller who may not make the transition learns nothing about its input.
	bad := map[string]any{"form": ScanID, engine.KeyStated: "noon"}
	_, err = c.Do(t.Context(), opened.Case, engine.Command{Event: "pass", Actor: engine.ActorApplicant, Input: bad})
	if RefusalCode(err) != "not_yours" || badInputs(err) != "" {
		t.Errorf("without the right: %v", err)
	}
}

func TestEquivalentInputEncodingsGiveSameCommand(t *testing.T) {
	c := VirtualCity(t)
	c.Open("one")

	retry := PermitOpening("one")
	for _, input := range []map[string]any{
		{"name": "Trần Thị B", "size": 3, "form": []string{ScanID}},
		{"name": []any{"Trần Thị B"}, "size": json.Number("3"), "form": ScanID, "phone": "", engine.KeyLacks: []string{}},
		{"name": "Tra\u0302\u0300n Thị B", "size": []float64{3}, "form": []any{ScanID, nil}, engine.KeyUnit: nil},
	} {
		retry.Input = input
		if result, err := c.OpenCase(t.Context(), retry); err != nil || !result.Replayed {
			t.Errorf("OpenCase again with %v = %+v, %v; want a replay", input, result, err)
		}
	}

	for key, value := range map[string]any{"size": 4, "form": engine.OnPaper, "phone": map[string]any{}} {
		retry.Command = WithInput(PermitOpening("one").Command, key, value)
		if _, err := c.OpenCase(t.Context(), retry); !errors.Is(err, errs.ErrConflict) {
			t.Errorf("another %s: %v", key, err)
		}
	}
}

func TestTextFieldAcceptsValueThatLooksLikeUploadID(t *testing.T) {
	c, _, _ := cityWithAttachments(t)
	for _, name := range []string{ScanID, engine.OnPaper} {
		opening := PermitOpening("")
		opening.Input = map[string]any{"form": engine.OnPaper, "name": name, "size": 3}
		Must(t, ErrOf(c.OpenCase(t.Context(), opening)))
	}
}

// The flags --doc and --on-paper send these values if they are given the name of a data field.
func TestFileIsRefusedAsValueOfDataField(t *testing.T) {
	c, _, _ := cityWithAttachments(t)
	for _, name := range []string{ScanID, engine.OnPaper} {
		opening := PermitOpening("")
		opening.Localised = true
		opening.Input = map[string]any{"form": engine.OnPaper, "name": name, "size": 3}
		if got := badInputs(ErrOf(c.OpenCase(t.Context(), opening))); got != "name:invalid" {
			t.Errorf("bad inputs of OpenCase with the name %q = %q, want name:invalid", name, got)
		}
	}
}
