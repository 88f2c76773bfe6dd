package procedure_test

import (
	"fmt"
	"log"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/i18n"
)

// This example compiles a procedure with one desk and one signature. The first attempt has a mistake.
func ExampleCompile() {
	twoDays := procedure.BudgetDef{Limits: []procedure.LimitDef{
		{Limit: sla.Limit{Limit: calendar.Limit{N: 2, Unit: calendar.WorkingDay}}},
	}}
	definition := &procedure.Definition{
		Language: 1,
		Name:     "certificate",
		Version:  1,
		Title:    i18n.Text{VI: "Xác nhận", EN: "Certificate"},
		Legal:    procedure.Legal{Basis: []string{"Luật Hộ tịch 2014, Điều 13"}},
		Roles:    []procedure.Named{{Name: "desk", Title: i18n.Text{VI: "Một cửa", EN: "Desk"}}},
		Open: &procedure.TransitionDef{
			Title: i18n.Text{VI: "Nộp", EN: "Submit"},
			By:    []string{"applicant"},
			To:    "sign",
		},
		States: []procedure.StateDef{
			{
				Name:   "sign",
				Owner:  "desk",
				Duty:   i18n.Text{VI: "Ký", EN: "Sign"},
				Within: twoDays,
				Transitions: []procedure.TransitionDef{
					{Event: "sign", Title: i18n.Text{VI: "Ký", EN: "Sign"}, To: "don"}, // the mistake
				},
			},
			{Name: "done", Title: i18n.Text{VI: "Xong", EN: "Done"}, Outcome: procedure.Done},
		},
	}

	// A diagnostic says where the mistake is, and how to correct it.
	_, diags := procedure.Compile(definition, nil)
	for _, diag := range diags {
		fmt.Println(diag)
	}

	definition.States[0].Transitions[0].To = "done"
	machine, diags := procedure.Compile(definition, nil)
	if machine == nil {
		log.Fatal(diags)
	}

	state := machine.State("sign")
	fmt.Println(state.Within.Text().VI, "→", state.Transition("sign").Branches[0].To)
	fmt.Println(machine.RulesHash[:12])
	// Output:
	// states.sign.transitions.sign.to: C03 there is no state “don”; declare it or correct the name
	// 2 ngày làm việc → done
	// 9f66a951a530
}
