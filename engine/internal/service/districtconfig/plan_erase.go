package districtconfig

import (
	"bytes"
	"context"
	"crypto/sha256"
	"maps"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/runtime/directory"
	"github.com/motcua/motcua/engine/internal/storage/kv"
)

// eraseFromPlans erases an officer's personal data from plans, and reports whether it found any. logs lists the
// officer's district and the districts that were merged into it.
//
// It cleans the plans of all those districts. It also cleans another district's plan if that plan will absorb the
// officer's district and keep the officer on the staff.
func (svc *Service) eraseFromPlans(
	ctx context.Context, district string, logs []string, officer, author string,
) (found bool, err error) {
	svc.names.Delete(district) // drop the cached names, because another engine may have changed them
	names, err := svc.DisplayNames(ctx, district)
	if err != nil {
		return false, err
	}

	// Read the plans of all districts, because a plan for a merger is stored under the successor district. An outage
	// elsewhere must not block the erasure, so fail only if one of the officer's own districts is unreachable. If the
	// successor is unreachable, the officer's data stays in its plan.
	plans, readErr := svc.UncheckedPlans(ctx, "")
	missing, err := directory.Missing(readErr)
	if err != nil {
		return false, errmap.Wrap(err)
	}
	isInLineage := func(district string) bool { return slices.Contains(logs, district) }
	if slices.ContainsFunc(missing, isInLineage) {
		return false, errmap.Wrap(readErr)
	}

	for _, plan := range plans {
		// In an unrelated district, the same officer ID belongs to somebody else.
		concernsOfficer := isInLineage(plan.District) || plan.takesOver(district, officer, names.Officers[officer])
		if !concernsOfficer {
			continue
		}
		changed := plan.eraseOfficer(officer, names.Officers)
		if !changed {
			continue
		}

		if err := svc.putErased(ctx, plan, author); err != nil {
			return false, err
		}
		found = true
	}
	return found, nil
}

// putErased stores a plan after personal data has been erased from it. It records the plan's new digest in the
// configuration log. A plan that had been tampered with gets no new digest, because that would make it look genuine.
//
// The plan gets a new salt, so that its old digest cannot reveal the erased data. The new salt is the hash of the old
// salt, and not random. Repeating an interrupted erasure therefore produces the same digest again.
func (svc *Service) putErased(ctx context.Context, plan Plan, by string) error {
	salt := sha256.Sum256(plan.Salt)
	plan.Salt = salt[:]

	genuine, err := svc.genuinePlans(ctx, []Plan{plan})
	if err != nil {
		return err
	}
	if len(genuine) == 0 {
		return errmap.Wrap(kv.Write(ctx, svc.Store, plan.District, plan.item()))
	}
	return svc.ReplacePlans(ctx, nil, genuine, by)
}

// takesOver reports whether p is a scheduled merger that absorbs the given district and keeps the given officer. The
// officer must appear in p's district file with the same ID and the same personal name, because a merger may give the
// ID to somebody else.
func (p *Plan) takesOver(district, officer string, person organisation.Person) bool {
	if !bytes.Contains(p.File, []byte(district)) { // a cheap check, so that most plans need not be parsed
		return false
	}

	file := source.District(p.Name, p.File).File
	if !slices.Contains(file.Continues, district) {
		return false
	}
	return i18n.Fold(file.People()[officer].Name) == i18n.Fold(person.Name)
}

// eraseOfficer erases an officer's personal data from a plan, in memory, and reports whether the plan had any. The
// officer keeps the roles that the plan assigns. The map holds the current names of the district's officers, by ID.
func (p *Plan) eraseOfficer(officer string, stored map[string]organisation.Person) (found bool) {
	// The plan has two configuration files: File is the scheduled one, and Base is the district's file at the time of
	// scheduling. Erase the officer from both. Also collect the names in them, because the descriptions in Changes may
	// use those names or the current ones.
	known := []map[string]organisation.Person{stored}
	for _, text := range []*[]byte{&p.File, &p.Base} {
		file := source.District(p.Name, *text).File // a nil Base gives an empty file
		people := file.People()
		known = append(known, people)

		if people[officer] != (organisation.Person{}) {
			file.SetPerson(officer, organisation.Person{})
			*text = source.FormatDistrict(file) // reformatting also drops YAML comments, which may name the officer
			found = true
		}
	}

	eraser := nameEraser(officer, known)
	for i, change := range p.Changes {
		p.Changes[i] = i18n.Text{VI: eraser.Replace(change.VI), EN: eraser.Replace(change.EN)}
		found = found || p.Changes[i] != change
	}
	return found
}

// nameEraser returns a replacer that removes an officer's name from text by substituting the officer's ID. Each of the
// given maps holds people's names by ID, and the officer may have a different name in each.
//
// Other people's names are preserved, even if they contain the officer's name: erasing "Lan" leaves "Lan Anh" alone. A
// name that the officer shares with somebody else becomes "…", because the text could mean either person.
func nameEraser(officer string, known []map[string]organisation.Person) *strings.Replacer {
	replacements := map[string]string{}
	for _, people := range known {
		for id, person := range people {
			replacement := person.Name // replacing a name with itself protects it
			if id == officer {
				replacement = officer
			}
			if other, ok := replacements[person.Name]; ok && other != replacement {
				replacement = "…"
			}
			replacements[person.Name] = replacement
		}
	}
	delete(replacements, "") // the empty name would match at every position

	// A Replacer tries its pairs in order. Sort in descending order, so that a name comes before its prefixes.
	var pairs []string
	for _, name := range slices.Backward(slices.Sorted(maps.Keys(replacements))) {
		pairs = append(pairs, name, replacements[name])
	}
	return strings.NewReplacer(pairs...)
}
