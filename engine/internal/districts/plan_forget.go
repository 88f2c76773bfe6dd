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
// the plans of any district that is going to continue the lineage. It reports whether a plan had any such values.
// It skips districts outside the lineage that do not answer.
func (svc *Service) forgetInPlans(ctx context.Context, district string, logs []string, officer, by string) (found bool, err error) {
	svc.names.Delete(district) // another engine may have changed the name
	names, err := svc.DisplayNames(ctx, district)
	if err != nil {
		return false, err
	}
	plans, err := svc.UncheckedPlans(ctx, "")
	if missing, other := directory.Missing(err); other != nil || slices.ContainsFunc(missing, func(d string) bool { return slices.Contains(logs, d) }) {
		return false, errmap.Wrap(err)
	}
	for _, p := range plans {
		isTheirs := slices.Contains(logs, p.District) || p.takesOver(district, officer, names.Officers[officer])
		if !isTheirs || !p.forget(officer, names.Officers) {
			continue
		}
		if err := svc.putErased(ctx, p, by); err != nil {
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
func (svc *Service) putErased(ctx context.Context, p Plan, by string) error {
	salt := sha256.Sum256(p.Salt)
	p.Salt = salt[:]
	genuine, err := svc.genuinePlans(ctx, []Plan{p})
	if err != nil {
		return err
	}
	if len(genuine) == 0 {
		return errmap.Wrap(kv.Write(ctx, svc.Store, p.District, p.item()))
	}
	return svc.ReplacePlans(ctx, nil, genuine, by)
}

// takesOver reports whether the plan's district is going to continue a district, and to keep an officer of that
// district. It compares the names, because a merger may give the id of a forgotten officer to somebody else.
func (p *Plan) takesOver(district, officer string, person organisation.Person) bool {
	if !bytes.Contains(p.File, []byte(district)) { // most plans need not be parsed
		return false
	}
	f := source.District(p.Name, p.File).File
	return slices.Contains(f.Continues, district) && i18n.Fold(f.People()[officer].Name) == i18n.Fold(person.Name)
}

// forget erases an officer's personal values from the plan, and reports whether it had any. The officer
// keeps the posts that the plan gives them. stored are the people whose names the district has now.
func (p *Plan) forget(officer string, stored map[string]organisation.Person) (found bool) {
	known := []map[string]organisation.Person{stored}
	for _, text := range []*[]byte{&p.File, &p.Base} {
		f := source.District(p.Name, *text).File
		people := f.People()
		if known = append(known, people); people[officer] != (organisation.Person{}) {
			f.SetPerson(officer, organisation.Person{})
			*text, found = source.FormatDistrict(f), true // this also drops comments, which may name the officer
		}
	}
	eraser := nameEraser(officer, known)
	for i, change := range p.Changes {
		p.Changes[i] = i18n.Text{VI: eraser.Replace(change.VI), EN: eraser.Replace(change.EN)}
		found = found || p.Changes[i] != change
	}
	return found
}

// nameEraser returns a replacer for descriptions of changes. It replaces each name that an officer has
// in known with the officer's id, and keeps the longer names of other people that contain it. A name that
// two people share becomes an ellipsis, because the text may mean either of them.
func nameEraser(officer string, known []map[string]organisation.Person) *strings.Replacer {
	replacements := map[string]string{}
	for _, people := range known {
		for id, person := range people {
			replacement := person.Name
			if id == officer {
				replacement = officer
				replacements["«"+person.ListedAs+"»"] = "«»"
			}
			if other, ok := replacements[person.Name]; ok && other != replacement {
				replacement = "…"
			}
			replacements[person.Name] = replacement
		}
	}
	delete(replacements, "")
	var pairs []string
	for _, name := range slices.Backward(slices.Sorted(maps.Keys(replacements))) { // a name comes before its prefixes
		pairs = append(pairs, name, replacements[name])
	}
	return strings.NewReplacer(pairs...)
}
