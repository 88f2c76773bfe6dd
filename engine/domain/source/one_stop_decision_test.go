package source

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/enginetest/testenv"
)

func init() { testenv.FixProperties(8) }

const decides = ", decides: true"

var isRow = regexp.MustCompile(`^s\d$`)

// earlyDocument walks every path of a machine, and describes a transition that issues a result or a refusal before the
// case is decided. It returns "" if there is none. A case that is sent back to the deciding state, or to an earlier
// one, needs a new decision. If signer is set, the office's own refusals need that role's signature.
func earlyDocument(m *procedure.Machine, deciding, signer string) string {
	type place struct {
		state               string
		isDecided, isSigned bool
	}
	var queue []place
	for _, b := range m.Open.Branches {
		queue = append(queue, place{state: b.To})
	}
	for i := 0; i < len(queue); i++ {
		at := queue[i]
		state := m.State(at.state)
		for _, transition := range state.Transitions {
			next := at
			switch transition.Event {
			case deciding:
				next.isDecided = true
			case "refuse", signRefusalState:
				next.isSigned = signer == "" || state.Owner == signer
				if state.At != "" { // of the other offices, only the one that decides may refuse
					next.isSigned = at.state == deciding
				}
			case "decline": // the desk does not receive the application
				next.isSigned = true
			}
			if slices.Contains(transition.Issues, procedure.Result) && !next.isDecided {
				return fmt.Sprintf("%s issues the result before the decision", at.state)
			}
			if slices.Contains(transition.Issues, procedure.Refusal) && !next.isSigned {
				return fmt.Sprintf("%s issues an unsigned refusal", at.state)
			}
			for _, b := range transition.Branches {
				to := next
				to.state = b.To
				if b.To == "" {
					continue
				}
				if (b.To == collectState || b.To == "done") && !to.isDecided {
					return fmt.Sprintf("%s leads to %s before the decision", at.state, b.To)
				}
				if isRow.MatchString(b.To) && b.To <= deciding {
					to = place{state: b.To}
				}
				if !slices.Contains(queue, to) {
					queue = append(queue, to)
				}
			}
		}
	}
	return ""
}

// sound compiles a table, which must have no error and no warning.
func sound(t rapid.TB, text []byte) *procedure.Machine {
	t.Helper()
	m, _, diags := Procedure("p", text, nil)
	if len(diags) > 0 {
		t.Fatalf("procedure:\n%s\nhas faults:\n%s\nwant none", text, formatDiagnostics(diags))
	}
	return m
}

func TestNoDocumentIsIssuedBeforeDecidingStep(t *testing.T) {
	owners := []string{"one_stop", "officer@a", "officer@b", "head@a", "signer", "signer@b", "clerk", "clerk@b"}
	times := []string{
		"", "", ", within: 1 ngày", ", within: 1 ngày", ", within: 2 giờ", ", pauses: true", ", pauses: true, within: 5 days",
		", waits_for: agency", ", waits_for: agency, within: 1 ngày", ", waits_for: agency, pauses: true",
		", at: agency, within: 1 ngày", ", waits_for: date, within: 1 ngày", ", waits_for: applicant",
		", waits_for: date, within: 1 ngày, pauses: false",
	}
	rapid.Check(t, func(t *rapid.T) {
		for range 10 {
			n := rapid.IntRange(1, 8).Draw(t, "rows")
			decider := rapid.IntRange(0, n-1).Draw(t, "decider")
			counted := rapid.IntRange(0, n-1).Draw(t, "counted")
			var table, roles []string
			isOutside := func(i int) bool { return strings.Contains(table[i], "agency") }
			isWait := func(i int) bool { return strings.Contains(table[i], "waits_for") && !isOutside(i) }
			pauses := func(i int) bool { return strings.Contains(table[i], "pauses: true") }
			office := func(i int) string {
				if strings.Contains(table[i], "at: agency") {
					return "agency"
				}
				return officeOfOwner(roles[i])
			}
			for i := range n {
				roles = append(roles, rapid.SampledFrom(owners).Draw(t, "owner"))
				table = append(table, "owner: "+roles[i]+rapid.SampledFrom(times).Draw(t, "time"))
				if (i == counted && pauses(i)) || (isWait(i) && (i == counted || i == decider)) {
					table[i] = "owner: " + roles[i]
				}
				if back := rapid.IntRange(0, 4*n).Draw(t, "back"); back < i {
					table[i] += fmt.Sprintf(", back_to: s%d", back+1)
				}
			}
			table[decider] += decides
			text := rows("30 ngày làm việc", table...)
			text = append(text, rapid.SampledFrom([]string{"", "  collect: {owner: one_stop, duty: D}\n"}).Draw(t, "hand-over")...)
			text = append(text, rapid.SampledFrom([]string{"", "online: true\n", "fee: 50000\n"}).Draw(t, "more")...)
			m := sound(t, text)

			first, signer := decider, roles[decider]
			if isOutside(decider) {
				signer = ""
				for first > 0 && isOutside(first-1) && office(first-1) == office(decider) && pauses(first-1) == pauses(decider) {
					first--
				}
			}
			deciding := fmt.Sprint("s", first+1)
			if early := earlyDocument(m, deciding, signer); early != "" {
				t.Fatalf("%s, in the procedure:\n%s", early, text)
			}
			if m.State(collectRefusalState) == nil {
				t.Fatalf("%s\nnobody can refuse", text)
			}
			for i := range n {
				if s := m.State(fmt.Sprint("s", i+1)); s != nil && (s.Transition("withdraw") != nil) != (i <= decider) {
					t.Fatalf("%s\nthe withdrawal is wrong at %s", text, s.Name)
				}
			}
		}
	})
}

// A department prepares a case, and the province's committee decides it.
func TestDecidingStepMayFollowSignatureStepWithoutIssuingDocumentEarly(t *testing.T) {
	table := []string{"owner: one_stop", "owner: officer@so", "owner: signer@so", "owner: clerk@so", "owner: officer@tinh" + decides, "owner: clerk@tinh"}
	if early := earlyDocument(sound(t, rows("9 ngày", table...)), "s5", "officer@tinh"); early != "" {
		t.Error(early)
	}
}

func TestTemplateDerivesResultRefusalAndSendBackTransitionsFromPositionOfDecidingStep(t *testing.T) {
	const outside = "signer@bo, waits_for: agency"
	for _, x := range []struct {
		owners []string
		want   string // each working state with its transitions, except one that merely completes the step
	}{
		{[]string{"one_stop" + decides}, "s1 result ask refuse"},
		{[]string{"one_stop", "officer" + decides}, "s1 ask; s2 result back:s1 ask refuse"},
		{[]string{"officer" + decides, "clerk"}, "s1 ask refuse; s2 result; seal_refusal by clerk"},
		{[]string{"one_stop", "head", "signer" + decides}, "s1 ask propose; s2; s3 result back:s1; sign_refusal by signer back:s1"},
		{
			[]string{"officer", "clerk", "head" + decides, "officer", "signer", "clerk@b", "clerk"},
			"s1 ask propose; s2; s3 back:s1; s4; s5; s6 result; s7; sign_refusal by head back:s1; seal_refusal by clerk@b",
		},
		{[]string{"officer", "clerk" + decides}, "s1 ask propose; s2 result back:s1; sign_refusal by clerk back:s1"},
		{[]string{"officer", "signer, pauses: true" + decides}, "s1 ask propose; s2 result back:s1; sign_refusal by signer back:s1"},
		{[]string{"signer, pauses: true" + decides, "one_stop"}, "s1 result refuse; s2"},
		{[]string{"officer", outside, "signer" + decides}, "s1 ask propose; s2 return:s1; s3 result back:s1; sign_refusal by signer back:s1"},
		{
			[]string{"officer", "signer", "clerk", outside + decides, "signer@b"},
			"s1 ask propose; s2 back:s1; s3; s4 result return:s1 refuse; s5; sign_refusal by signer back:s1; seal_refusal by clerk",
		},
		{[]string{"head", "officer", outside + decides}, "s1 ask; s2 ask propose; s3 result return:s2 refuse; sign_refusal by head back:s2"},
		{[]string{"officer", outside + decides}, "s1 ask refuse; s2 result return:s1 refuse"},
	} {
		var table, states []string
		for _, owner := range x.owners {
			table = append(table, "owner: "+owner)
		}
		short := map[string]string{"request_supplement": " ask", "refuse": " refuse", "propose_refusal": " propose"}
		file := rows("9 ngày", table...)
		sound(t, file)
		for _, s := range Read(file).Definition.States {
			if s.NationalStatus != 4 {
				continue
			}
			text := s.Name
			if isTemplateName(s.Name) {
				text += " by " + s.Owner
			}
			for _, transition := range s.Transitions {
				text += short[transition.Event]
				if slices.Contains(transition.Issues, procedure.Result) {
					text += " result"
				}
				if transition.Event == "send_back" {
					text += " back:" + transition.To
				}
				if transition.Event == "return_case" {
					text += " return:" + transition.To
				}
			}
			states = append(states, text)
		}
		if got := strings.Join(states, "; "); got != x.want {
			t.Errorf("%q:\n got %s\nwant %s", x.owners, got, x.want)
		}
	}
}

func TestInvalidDecidingStepIsReported(t *testing.T) {
	const officer = "owner: officer"
	for want, text := range map[string][]byte{
		"steps: C04 no step decides":                      rows("5 ngày", officer+", decides: false"),
		"steps.s2.decides: C04 the step “s1” decides":     rows("5 ngày", officer+decides, officer+decides),
		"steps.collect.decides: C04 the hand-over cannot": append(rows("5 ngày", officer), "  collect: {owner: one_stop, duty: D, decides: true}\n"...),
	} {
		if _, _, diags := Procedure("p", text, nil); len(diags) != 1 || !strings.Contains(diags[0].String(), want) {
			t.Errorf("want %s, got\n%s", want, formatDiagnostics(diags))
		}
	}
}
