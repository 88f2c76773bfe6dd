package districtconfig

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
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
// too. The duplicate would force the existing officer to name their district when signing in.
func (o *organisations) checkLogins(file *organisation.File, author string) error {
	owners, err := loginOwners(file.People())
	if err != nil {
		return err
	}
	if author == configlog.CommandLine { // the operator administers every district
		return nil
	}

	// Only newly added logins need to be checked against other districts.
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
	home, officer := o.author(file, author)
	newLogins := slices.Sorted(maps.Keys(owners))
	for _, lineage := range lineages {
		// Use the metadata to skip most districts without reading their officers.
		//
		// An officer who has no login signs in with their id, but a clash with such an id is allowed. Ids are not
		// unique across districts anyway, and a login takes precedence at sign-in.
		mayHave := func(login string) bool { return lineage.MayHaveLogin(login, false) }
		if !slices.ContainsFunc(newLogins, mayHave) {
			continue
		}

		for _, login := range o.logins(lineage.District) {
			id, isCopied := owners[login]
			if !isCopied || o.administers(home, officer, lineage.District) {
				continue
			}
			if o.err == nil { // a store error must not be reported as a missing right
				return errLoginTaken(i18n.T("the login “%s” of “%s” is in use in another district", login, id))
			}
		}
	}
	return errmap.Wrap(o.err)
}

// loginOwners returns a map from login to officer id, given a map from officer id to person. People without a login are
// omitted; they sign in with their id. It returns ErrInvalid if two people would sign in under the same name.
func loginOwners(people map[string]organisation.Person) (map[string]string, error) {
	owners := map[string]string{}
	for _, id := range slices.Sorted(maps.Keys(people)) {
		login := people[id].Login
		if owner, isTaken := owners[login]; isTaken {
			return nil, errLoginTaken(i18n.T("“%s” and “%s” have the same login “%s”", owner, id, login))
		}
		if other, isID := people[login]; isID && other.Login == "" { // the other officer signs in with their id
			return nil, errLoginTaken(i18n.T("the officer “%s” already uses the login “%s”", cmp.Or(other.Name, login), login))
		}

		if login != "" {
			owners[login] = id
		}
	}
	return owners, nil
}

// logins returns the logins of a district's current staff, with "" for each officer who has none. Store errors are
// saved in o.err.
func (o *organisations) logins(district string) (logins []string) {
	o.service.names.Delete(district) // bypass the cache, because another engine may have changed a login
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
