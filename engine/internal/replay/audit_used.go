package replay

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
)

// usedProcedures collects the procedures on which the audit of one case rests.
type usedProcedures struct {
	all   []store.Definition
	names []string // without duplicates
}

// auditUsedDefinitions is auditDefinitions for one case. A catalogue may have thousands of procedures, so it checks
// only these, in all their versions and wordings:
//
//   - those that the journals of the case and of its relatives name;
//   - those that share a national code with one of them, because [findCopies] compares their limits;
//   - those against which any of these is compiled.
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

	// What a procedure refers to is known only once it is compiled, so each round may add names for the next.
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

// add adds a procedure or, for that of a request, the one from which it is derived.
func (u *usedProcedures) add(name string) {
	name, _ = procedure.SplitRequest(name)
	if !slices.Contains(u.names, name) {
		u.names = append(u.names, name)
	}
}

// addFamily adds the procedures of a case, of its parent, of its children and of the case that it replaces, and then
// does the same for each of those.
func (u *usedProcedures) addFamily(source Source, key store.Key) error {
	family := []store.Key{key}
	for i := 0; i < len(family); i++ {
		member := family[i]
		folded, err := u.addJournal(source, member)
		// Damage is left to the replay, which says where it is. The outage of another district must not fail the audit.
		if err != nil && !errors.Is(err, store.ErrCorrupt) && member.District == key.District {
			return err
		}

		for _, ref := range append(folded.Sources(), folded.Parent) {
			// There is no key if the case has no parent, or if an id is forged.
			relative, err := record.Key(cmp.Or(ref.District, member.District), ref.Case)
			if err == nil && !slices.Contains(family, relative) {
				family = append(family, relative)
			}
		}
	}
	return nil
}

// addJournal adds the procedures that a journal names. Even with an error, it returns the case as far as it was read.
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

// addRules adds the procedures under whose names a rules hash is stored. After a forgery, they may differ from the one
// that the opening names.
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

// addSameCodes adds the procedures that share a code with one that was added before. codes is that of [Source.Codes].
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

// addReferences adds the procedures that a version may open, and those whose results it asks for.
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
