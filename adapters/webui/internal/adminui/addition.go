package adminui

import (
	"encoding/json"
	"net/http"
	"slices"
	"strings"

	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/view/adminview"
)

// newID returns the id of the officer or unit that the form adds, whose name or title is given. generate must return an
// id for which isUsed is false.
//
// The form carries the id from its preview to its confirmation. If that id has since gone to somebody of the same name,
// the form was sent twice, as by a reload, and newID sets c.repeated.
func (c *change) newID(name string, generate func(isUsed func(string) bool) (string, error)) (string, error) {
	past, err := admin.For(c.Client).DistrictHistory(c.Ctx())
	if err != nil {
		return "", err
	}
	c.addedID, err = generate(c.usedIDs(past))
	if err != nil {
		return "", err
	}

	previewed := c.Posted.Get("added")
	isScheduled := slices.ContainsFunc(past.Plans, func(plan adminview.Plan) bool {
		hasName := func(line string) bool { return strings.Contains(line, name) }
		return plan.On == c.on && slices.ContainsFunc(plan.Changes, hasName)
	})
	isPresent := c.file.People()[previewed].Name == name || ui.Deref(c.district.Unit(previewed)).Title == name
	if name != "" && previewed != "" && previewed != c.addedID && (isPresent || isScheduled) {
		c.repeated = name
	}
	return c.addedID, nil
}

// usedIDs returns a function that reports whether an id is unavailable for a new officer or unit. An id is unavailable
// if any unit or officer of the district has ever had it, or if it is somebody's current login. Old ids are not reused,
// because a new officer would inherit the history of the officer who left.
func (c *change) usedIDs(past adminview.ConfigLogHistory) func(string) bool {
	// A new officer's login defaults to their id, so the id must not be a colleague's login.
	used := map[string]bool{}
	for id, person := range c.file.People() {
		used[organisation.FoldLogin(id)] = true
		used[organisation.FoldLogin(person.Login)] = true
	}
	// Each past version of a unit gives its own id and those of its officers. A change that removes a unit fails to
	// decode, which is harmless because an earlier change has the same ids.
	for _, ch := range past.Changes {
		var unit organisation.Unit
		if ch.Kind == string(organisation.UnitFact) && json.Unmarshal(ch.After, &unit) == nil {
			used[ch.Key] = true
			for _, officer := range unit.Officers {
				used[officer.ID] = true
			}
		}
	}
	// As a precaution, also check the district's stored names, which include those of former officers.
	return func(id string) bool { return used[id] || c.district.Names[id] != "" }
}

// showRepeated answers a form that has already added its officer or unit. An invitation cannot be shown twice, so the
// page offers a new one.
func (c *change) showRepeated(page *changePage) error {
	page.Notice = &ui.Banner{Text: c.Tr("Already added: %s.", c.repeated)}
	if id := c.Posted.Get("added"); c.district.Names[id] != "" {
		page.InviteURL = c.url("/admin/invitation", "officer", id, onlyInviteParam, "1")
	}
	return c.Render(http.StatusOK, "adminui/changed.html", page)
}
