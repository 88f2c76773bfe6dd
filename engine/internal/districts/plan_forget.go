package districts

import (
	"bytes"
	"context"
	"crypto/sha256"
	"maps"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure/source"
)

// forgetInPlans erases an officer's personal values from the plans of a lineage, whose districts are logs, and from
// any other plan that continues district and keeps the officer. It reports whether a plan had any such values.
func (svc *Service) forgetInPlans(
	ctx context.Context, district string, logs []string, officer, by string,
) (found bool, err error) {
	svc.names.Delete(district) // another engine may have changed the name
	names, err := svc.DisplayNames(ctx, district)
	if err != nil {
		return false, err
	}

	// A plan that continues the district is stored under its own district, so the plans of all districts are read.
	// Those outside the lineage need not answer, or an outage anywhere would block the erasure. The price is that the
	// plan of a future successor keeps the name if that district does not answer.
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
		// In any other lineage, the same id belongs to somebody else.
		concernsOfficer := isInLineage(plan.District) || plan.takesOver(district, officer, names.Officers[officer])
		if !concernsOfficer {
			continue
		}
		changed := plan.forget(officer, names.Officers)
		if !changed {
			continue
		}

		if err := svc.putErased(ctx, plan, by); err != nil {
			return false, err
		}
		found = true
	}
	return found, nil
}

// putErased stores an unchecked plan from which personal values were erased. If the plan did not match the register
// when it was read, it gets no new commitment.
//
// The new salt is the hash of the old one, which is thereby erased. So an erasure that was interrupted after its
// commitment writes the matching item when it is repeated.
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

// takesOver reports whether the plan's district is going to continue a district, and to keep an officer of that
// district. It compares the names, because a merger may give the id of a forgotten officer to somebody else.
func (p *Plan) takesOver(district, officer string, person organisation.Person) bool {
	if !bytes.Contains(p.File, []byte(district)) { // most plans need not be parsed
		return false
	}

	file := source.District(p.Name, p.File).File
	if !slices.Contains(file.Continues, district) {
		return false
	}
	return i18n.Fold(file.People()[officer].Name) == i18n.Fold(person.Name)
}

// forget erases an officer's personal values from the plan, and reports whether it had any. The officer
// keeps the posts that the plan gives them. stored are the people whose names the district has now.
func (p *Plan) forget(officer string, stored map[string]organisation.Person) (found bool) {
	// The descriptions in Changes may call the officer by the stored name, or by the name in either file.
	known := []map[string]organisation.Person{stored}
	for _, text := range []*[]byte{&p.File, &p.Base} {
		file := source.District(p.Name, *text).File // a nil Base gives an empty file
		people := file.People()
		known = append(known, people)

		if people[officer] != (organisation.Person{}) {
			file.SetPerson(officer, organisation.Person{})
			*text = source.FormatDistrict(file) // this also drops comments, which may name the officer
			found = true
		}
	}

	eraser := nameEraser(officer, known)
	for i, change := range p.Changes {
		p.Changes[i] = i18n.Text{VI: eraser.Replace(change.VI), EN: eraser.Replace(change.EN)}
		found = found || p.Changes[i] != change
	}
	if found {
		p.Changes = slices.DeleteFunc(p.Changes, quotesListedName)
	}
	return found
}

// quotesListedName reports whether a plan of 0.4.0 describes a change of the key listed_as. The description is
// personal, and the change no longer takes place.
func quotesListedName(change i18n.Text) bool { return strings.Contains(change.EN, " in lists: «") }

// nameEraser returns a replacer for descriptions of changes. It replaces each name that an officer has
// in known with the officer's id, and keeps the longer names of other people that contain it. A name that
// the officer shares with somebody else becomes an ellipsis, because the text may mean either of them.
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
	delete(replacements, "") // people without a name add the empty string, which would match at every position

	// A replacer tries its pairs in order. In descending order, a name comes before its prefixes.
	var pairs []string
	for _, name := range slices.Backward(slices.Sorted(maps.Keys(replacements))) {
		pairs = append(pairs, name, replacements[name])
	}
	return strings.NewReplacer(pairs...)
}
