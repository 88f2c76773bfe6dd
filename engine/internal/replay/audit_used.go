package replay

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// usedProcedures collects the names of the procedures whose definitions must be checked to audit a single case.
type usedProcedures struct {
	all   []store.Definition
	names []string // without duplicates
}

// auditUsedDefinitions compiles and verifies the stored procedure definitions that are needed to audit a single case. A
// catalogue may have thousands of procedures, so it checks only the following, in all their versions and wordings:
//
//   - the procedures of the case and of its related cases, such as its parent and children;
//   - procedures that have the same national code as one of those, because [findCopies] compares their time limits;
//   - procedures that any of the above refer to, directly or indirectly.
func (a *audit) auditUsedDefinitions(key store.Key) error {
	all, err := a.readDefinitions()
	if err != nil {
		return err
	}
	codes, err := a.Codes()
	if err != nil {
		return a.attribute(err, "", 0)
	}

	used := &usedProcedures{all: all}
	if err := used.addFamily(a.Source, key); err != nil {
		return err
	}
	used.addSameCodes(codes)

	// A procedure's references are known only after it is compiled, so each round may add names for the next round.
	for done := 0; done < len(used.names); {
		round := used.names[done:]
		done = len(used.names)

		isInRound := func(name string) bool { return slices.Contains(round, name) }
		if err := a.auditDefinitionsOf(all, isInRound); err != nil {
			return err
		}
		for _, def := range all {
			if isInRound(def.Procedure) {
				used.addReferences(a.machines[def.RulesHash])
			}
		}
	}
	return nil
}

// add adds a procedure to u.names, unless it is already there. A procedure can declare requests to other offices, which
// run under names such as "permit--fire_police". These have no stored definition of their own, so add uses the
// declaring procedure, here "permit".
func (u *usedProcedures) add(name string) {
	name, _ = procedure.SplitRequest(name)
	if !slices.Contains(u.names, name) {
		u.names = append(u.names, name)
	}
}

// addFamily adds the procedures used by the given case and by all cases related to it. It follows the links to a case's
// parent, to its children, and to any voided case that it replaces, recursively.
func (u *usedProcedures) addFamily(source Source, key store.Key) error {
	family := []store.Key{key}
	for i := 0; i < len(family); i++ {
		member := family[i]
		folded, err := u.addJournal(source, member)
		// Ignore a damaged journal, because the replay will report it more precisely. Also ignore errors from other
		// districts, because their outage must not fail this audit.
		if err != nil && !errors.Is(err, store.ErrCorrupt) && member.District == key.District {
			return err
		}

		for _, ref := range append(folded.Sources(), folded.Parent) {
			// record.Key fails if the case has no parent, or if an ID is forged.
			relative, err := record.Key(cmp.Or(ref.District, member.District), ref.Case)
			if err == nil && !slices.Contains(family, relative) {
				family = append(family, relative)
			}
		}
	}
	return nil
}

// addJournal reads a case's journal, and adds every procedure that the entries refer to. It returns the case's state
// after those entries. After an error, the state reflects the entries that could be read, and is never nil.
func (u *usedProcedures) addJournal(source Source, key store.Key) (*casefile.Case, error) {
	folded := &casefile.Case{ID: key.Case.String(), District: key.District}
	for rec, err := range source.Journal(key) {
		if err != nil {
			return folded, err
		}
		entry, err := record.DecodeEntry(rec)
		if err != nil {
			return folded, errors.Join(store.ErrCorrupt, err)
		}

		if entry.Opening != nil {
			u.add(entry.Opening.Procedure)
		}
		u.addRules(entry.Pins())
		if entry.Correction != nil {
			u.addRules(entry.Correction.RulesHash)
		}

		if err := casefile.Apply(folded, &entry); err != nil {
			return folded, errors.Join(store.ErrCorrupt, err)
		}
	}
	return folded, nil
}

// addRules marks as used every procedure that has a stored version with the given rules hash. A journal entry
// identifies its procedure by both name and hash. The audit must look up both, because in a forged entry they may refer
// to different procedures.
func (u *usedProcedures) addRules(rulesHash string) {
	if rulesHash == "" {
		return
	}
	for _, def := range u.all {
		if def.RulesHash == rulesHash {
			u.add(def.Procedure)
		}
	}
}

// addSameCodes adds every procedure that has the same national procedure code as a procedure in u.names. The codes map
// comes from [Source.Codes]. It maps the rules hash of each definition to a comma-separated list of codes.
func (u *usedProcedures) addSameCodes(codes map[string]string) {
	var usedCodes []string
	for _, def := range u.all {
		if slices.Contains(u.names, def.Procedure) {
			usedCodes = append(usedCodes, strings.Split(codes[def.RulesHash], ", ")...)
		}
	}

	for _, def := range u.all {
		for code := range strings.SplitSeq(codes[def.RulesHash], ", ") {
			if code != "" && slices.Contains(usedCodes, code) {
				u.add(def.Procedure)
			}
		}
	}
}

// addReferences adds to u.names the other procedures that a compiled procedure refers to. A procedure refers to another
// if it opens it as a child case, or requires its result as a document.
func (u *usedProcedures) addReferences(machine *procedure.Machine) {
	for _, state := range machine.States {
		for _, child := range state.Opens {
			u.add(child.Procedure)
		}
	}
	for _, document := range machine.Documents {
		for _, name := range document.ResultOf {
			u.add(name)
		}
	}
}
