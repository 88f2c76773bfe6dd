package city

import (
	"strings"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
)

// amendment is another version of the letter, to which open letters are migrated.
type amendment struct {
	edits  []string          // pairs of old and new text
	states map[string]string // see engine.Migration
}

var (
	// waiveSigning lets writers sign their own letters.
	waiveSigning = amendment{
		[]string{"version: 1", "version: 2", "  signer: Người ký | Signer\n", "", "owner: signer", "owner: writer"},
		map[string]string{"sign": ""},
	}
	// renameSigning is the control: the step has another name, and is required as before.
	renameSigning = amendment{
		[]string{"version: 1", "version: 3", "to: sign}", "to: approve}", "\n  sign:\n", "\n  approve:\n"},
		map[string]string{"sign": "approve"},
	}
)

// scheduleMigrations has the operator migrate each Monday's letters while they are being drafted. In every other week
// that waives their signing, unless a Rate of 0 asks for a city without misconduct. A migration or an adoption that
// fails leaves its error in w.err, which stops the run.
func (w *workload) scheduleMigrations() {
	for week := range w.Weeks {
		isControl := week%2 == 0 || w.Rate == 0
		change := waiveSigning
		if isControl {
			change = renameSigning
		}

		migratedAt := w.from.AddDate(0, 0, 7*week).Add(10 * time.Hour)
		var amended *model
		w.schedule(migratedAt, func() { amended, w.err = w.migrate(change) })

		for range w.between(2, 4) {
			w.scheduleLetter(7*week, false, func(p *process) {
				p.require(p.waitUntil(migratedAt.Add(time.Minute)))
				p.model = amended // the script goes on with the states of the version that the case has now
				p.label(Label{Indicator: "waived-step", From: migratedAt, Control: isControl})
			})
		}

		// Put the original version back in force for the next week's letters.
		w.schedule(migratedAt.AddDate(0, 0, 1), func() { w.err = w.adopt(w.model) })
	}
}

// migrate publishes and adopts an amendment, and migrates the open cases of the original version to it.
func (w *workload) migrate(a amendment) (*model, error) {
	text, err := w.Procedures(w.Name)
	if err != nil {
		return nil, err
	}
	amended, err := w.publishText(w.ctx, w.Name, []byte(strings.NewReplacer(a.edits...).Replace(string(text))))
	if err != nil {
		return nil, err
	}
	if err := w.adopt(amended); err != nil {
		return nil, err
	}
	_, err = w.client.Migrate(w.ctx, engine.Migration{
		Procedure: w.Name, From: w.Version, To: amended.Version, States: a.states, Reason: pick(w.City, reasons),
	})
	if err != nil {
		return nil, err
	}
	return amended, nil
}

// adopt puts a version in force in the district.
func (w *workload) adopt(m *model) error {
	if err := w.sweep(); err != nil {
		return err
	}
	if _, err := admin.For(w.client).Adopt(w.ctx, admin.Adoption{Procedure: m.Name, Version: m.Version}); err != nil {
		return err
	}
	return w.refresh(w.ctx)
}
