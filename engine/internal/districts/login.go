package districts

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/organisation"
)

// DistrictsByLogin narrows the search for somebody who signs in without naming their district. asLogin has the
// lineages in which a serving officer has that login. asID has those in which an officer without a login has it as
// their id. Both are sorted, and omit districts that do not answer. They may have a few lineages too many, so the
// caller must look at the officers of each.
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

// checkLogins returns ErrInvalid if a valid file gives one login to two officers. The author must also administer
// every other lineage in which a new login is already in use, because the officer who has it there could no longer
// sign in without naming their district. by is as in [LoadOptions].
func (o *organisations) checkLogins(file *organisation.File, by string) error {
	owners, err := loginOwners(file.People())
	if err != nil {
		return err
	}
	if by == configlog.CommandLine { // the operator administers every district
		return nil
	}

	// Only the logins that are new to the lineage concern other districts.
	for _, district := range append(o.allContinued(file), file.District) {
		for _, login := range o.logins(district) {
			delete(owners, login)
		}
	}
	if len(owners) == 0 {
		return errmap.Wrap(o.err)
	}

	lineages, err := o.service.AllMetadata(o.ctx)
	if err != nil {
		return err
	}
	home, officer := o.author(file, by)
	newLogins := slices.Sorted(maps.Keys(owners))
	for _, lineage := range lineages {
		// The metadata rules out most lineages, whose names then need not be read. An officer there who signs in with
		// their id is not protected: ids are unique only within a district, and at sign-in a login takes precedence.
		mayHave := func(login string) bool { return lineage.MayHaveLogin(login, false) }
		if !slices.ContainsFunc(newLogins, mayHave) {
			continue
		}

		for _, login := range o.logins(lineage.District) {
			id, isCopied := owners[login]
			if !isCopied || o.administers(home, officer, lineage.District) {
				continue
			}
			if o.err == nil { // otherwise the right may only have been unreadable
				return errLoginTaken(i18n.T("the login «%s» of «%s» is in use in another district", login, id))
			}
		}
	}
	return errmap.Wrap(o.err)
}

// loginOwners returns the ids of those people who have a login, by login. It returns ErrInvalid if two people would
// sign in under the same name.
func loginOwners(people map[string]organisation.Person) (map[string]string, error) {
	owners := map[string]string{}
	for _, id := range slices.Sorted(maps.Keys(people)) {
		login := people[id].Login
		if owner, isTaken := owners[login]; isTaken {
			return nil, errLoginTaken(i18n.T("«%s» and «%s» have the same login «%s»", owner, id, login))
		}
		if other, isID := people[login]; isID && other.Login == "" { // they sign in with their id
			return nil, errLoginTaken(i18n.T("«%s» already signs in as «%s»", cmp.Or(other.Name, login), login))
		}

		if login != "" {
			owners[login] = id
		}
	}
	return owners, nil
}

// logins returns the logins of the officers who serve in a district, with "" for each who has none.
func (o *organisations) logins(district string) (logins []string) {
	o.service.names.Delete(district) // another engine may have changed a login
	if org, people := o.withNames(district); org != nil {
		for _, id := range org.People() {
			logins = append(logins, people[id].Login)
		}
	}
	return logins
}

func errLoginTaken(message i18n.Text) error {
	return &errs.Error{Kind: errs.ErrInvalid, Message: message, Hint: i18n.T("choose another login")}
}
