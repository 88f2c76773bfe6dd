package districtconfig

import (
	"cmp"
	"context"
	"iter"
	"maps"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/runtime/directory"
)

// DistrictsByLogin returns the districts to search when an officer signs in without naming their district. Officers
// sign in with their login, or with their id if they have no login. The first result lists the districts where the
// given text may be a login, and the second those where it may be such an id.
//
// Both lists are sorted, and omit unreachable districts. They are based on short hashes and can contain false
// positives, so the caller must check each district's officers.
func (svc *Service) DistrictsByLogin(ctx context.Context, login string) (asLogin, asID []string, err error) {
	districts, err := svc.ReachableMetadata(ctx)
	for _, meta := range districts {
		if meta.MayHaveLogin(login, false) {
			asLogin = append(asLogin, meta.District)
		}
		if meta.MayHaveLogin(login, true) {
			asID = append(asID, meta.District)
		}
	}
	return asLogin, asID, err
}

// checkLogins returns ErrInvalid if a validated district file gives the same login to two officers.
//
// It also refuses a new login that is in use in another district, unless the file's author administers that district
// too. With a duplicate, single sign-on would admit nobody, or the wrong officer. An id can count as a login; see
// [signOnLogin]. If the file is accepted, checkLogins adds a warning for each e-mail address that is in use elsewhere.
func (o *organisations) checkLogins(file *checkedFile) error {
	people := file.People()
	lineage := append(o.allContinued(file.File), file.District)
	kept := map[string]bool{} // the officers who already sign in under exactly the name that the file gives them
	for _, district := range lineage {
		if org, current := o.withNames(district); org != nil {
			for _, id := range org.People() {
				kept[id] = kept[id] || current[id].Login == people[id].Login
			}
		}
	}
	if err := checkDistinctLogins(people, kept); err != nil {
		return cmp.Or(errmap.Wrap(o.err), err)
	}

	owners, added := map[string]string{}, map[string]string{}
	for id, person := range people {
		login := signOnLogin(id, person)
		if login == "" || !slices.ContainsFunc(file.Units, func(u organisation.Unit) bool { return u.HasMember(id) }) {
			continue
		}
		owners[login] = id
		if !kept[id] {
			added[login] = id
		}
	}

	if file.opts.By != configlog.CommandLine { // the operator administers every district
		home, author := o.author(file.File, file.opts.By)
		if err := o.checkLoginsAreFree(added, lineage, home, author); err != nil {
			return err
		}
	}

	maps.DeleteFunc(owners, func(login, _ string) bool { return !strings.Contains(login, "@") })
	if len(owners) == 0 {
		return nil
	}
	// Ignore errors, because trouble in another district must not stop a change that adds no login.
	others, _ := o.service.ReachableMetadata(o.ctx)
	lenient := &organisations{service: o.service, ctx: o.ctx}
	for login, district := range lenient.loginsInUse(owners, others, lineage) {
		message := i18n.T("an officer of %v also signs in as “%s”, so single sign-on fails for at least one of the two; give one of them another login",
			o.service.DistrictTitle(o.ctx, district), login)
		file.warnings = append(file.warnings, file.Warning("units", message))
	}
	return nil
}

// checkErasedLogin makes the check of checkLogins before author erases an officer of district, because the officer's id
// may then count as their login. lineage lists the district and those that were merged with it.
func (o *organisations) checkErasedLogin(lineage []string, district, officer, author string) error {
	login := signOnLogin(officer, organisation.Person{})
	if login == "" || author == configlog.CommandLine {
		return nil
	}
	if !o.serves(district, officer) || o.logins(district)[login] == officer {
		return errmap.Wrap(o.err)
	}

	home, id := o.author(&organisation.File{District: district}, author)
	return o.checkLoginsAreFree(map[string]string{login: officer}, lineage, home, id)
}

// checkLoginsAreFree returns ErrInvalid if one of the logins in owners is in use in a district outside lineage that
// author, an officer of home, does not administer. owners maps each login to the officer who is to get it.
func (o *organisations) checkLoginsAreFree(owners map[string]string, lineage []string, home, author string) error {
	if len(owners) == 0 {
		return errmap.Wrap(o.err)
	}
	others, err := o.service.AllMetadata(o.ctx)
	if err != nil {
		return err
	}

	for login, district := range o.loginsInUse(owners, others, lineage) {
		// Test o.err, because a store error must not be reported as a missing right.
		if !o.administers(home, author, district) && o.err == nil {
			return errLoginTaken(i18n.T("the login “%s” of “%s” is in use in another district", login, owners[login]))
		}
	}
	return errmap.Wrap(o.err)
}

// loginsInUse yields each key of owners that is a login in one of districts, together with that district. It skips the
// districts in lineage. Store errors are saved in o.err.
func (o *organisations) loginsInUse(
	owners map[string]string, districts []*configlog.Metadata, lineage []string,
) iter.Seq2[string, string] {
	logins := slices.Sorted(maps.Keys(owners))
	return func(yield func(login, district string) bool) {
		for _, other := range districts {
			// Use the metadata to skip most districts without reading their officers.
			mayHave := func(login string) bool {
				return other.MayHaveLogin(login, false) || other.MayHaveLogin(login, true)
			}
			if slices.Contains(lineage, other.District) || !slices.ContainsFunc(logins, mayHave) {
				continue
			}

			theirs := o.logins(other.District)
			for _, login := range logins {
				if theirs[login] != "" && !yield(login, other.District) {
					return
				}
			}
		}
	}
}

// signOnLogin returns the name by which single sign-on finds an officer, or "" if there is none. That is the officer's
// login or, failing that, an id that is an e-mail address. Other ids are not unique across districts. The result is
// folded with [organisation.FoldLogin].
func signOnLogin(id string, person organisation.Person) string {
	if person.Login == "" && strings.Contains(id, "@") {
		return organisation.FoldLogin(id)
	}
	return organisation.FoldLogin(person.Login)
}

// checkDistinctLogins returns ErrInvalid if two of the people, who are keyed by officer id, would sign in under the
// same name, in any letter case. People without a login sign in with their id.
//
// Two names may differ only in case if both officers are in kept, or if both are plain ids, which a program may have
// chosen. Each of the two then signs in with the exact spelling.
func checkDistinctLogins(people map[string]organisation.Person, kept map[string]bool) error {
	nameOf := func(id string) string { return cmp.Or(people[id].Login, id) }
	isPlainID := func(id string) bool { return signOnLogin(id, people[id]) == "" }

	owners := map[string][]string{}
	for _, id := range slices.Sorted(maps.Keys(people)) {
		login := organisation.FoldLogin(nameOf(id))
		for _, other := range owners[login] {
			isTolerated := (kept[id] && kept[other]) || (isPlainID(id) && isPlainID(other))
			if isTolerated && nameOf(id) != nameOf(other) {
				continue
			}
			for _, holder := range []string{id, other} {
				if isPlainID(holder) {
					name := cmp.Or(people[holder].Name, holder)
					return errLoginTaken(i18n.T("the officer “%s” already uses the login “%s”", name, holder))
				}
			}
			return errLoginTaken(i18n.T("“%s” and “%s” have the same login “%s”", other, id, login))
		}
		owners[login] = append(owners[login], id)
	}
	return nil
}

// FreeLogin derives a login from a person's name, as [organisation.NewID] does. It is not the login or id of any
// officer in a reachable district or in a scheduled file, and isUsed returns false for it.
func (svc *Service) FreeLogin(ctx context.Context, name string, isUsed func(string) bool) (string, error) {
	districts, err := svc.ReachableMetadata(ctx)
	if err != nil {
		return "", err
	}
	plans, err := svc.UncheckedPlans(ctx, "")
	if _, err := directory.Missing(err); err != nil {
		return "", err
	}

	scheduled := map[string]bool{}
	for _, plan := range plans {
		for id, person := range source.District("", plan.File).People() {
			scheduled[id] = true
			scheduled[organisation.FoldLogin(cmp.Or(person.Login, id))] = true
		}
	}

	orgs := &organisations{service: svc, ctx: ctx}
	login := organisation.NewID(name, func(login string) bool {
		return isUsed(login) || scheduled[login] || slices.ContainsFunc(districts, func(meta *configlog.Metadata) bool {
			if !meta.MayHaveLogin(login, false) && !meta.MayHaveLogin(login, true) {
				return false
			}
			org, people := orgs.withNames(meta.District)
			hasLogin := func(id string) bool { return organisation.FoldLogin(cmp.Or(people[id].Login, id)) == login }
			return org != nil && slices.ContainsFunc(org.People(), hasLogin)
		})
	})
	return login, errmap.Wrap(orgs.err)
}

// logins returns the ids of a district's current staff, keyed by [signOnLogin]. Store errors are saved in o.err.
func (o *organisations) logins(district string) map[string]string {
	owners := map[string]string{}
	if org, people := o.withNames(district); org != nil {
		for _, id := range org.People() {
			owners[signOnLogin(id, people[id])] = id
		}
	}
	return owners
}

func errLoginTaken(message i18n.Text) error {
	return &errs.Error{Kind: errs.ErrInvalid, Message: message, Hint: i18n.T("choose another login")}
}
