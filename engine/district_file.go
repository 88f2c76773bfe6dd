package engine

import (
	"context"

	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/view"
)

// DistrictFile returns the client's district as a file, which changes nothing if it is loaded as it
// is. To change a district, edit this file and give it to [Client.LoadDistrict] with its position.
// The file has logins and addresses, so it needs the right to load one.
func (c *Client) DistrictFile(ctx context.Context) (view.DistrictFile, error) {
	checkCtx, q, err := c.begin(ctx)
	if err != nil {
		return view.DistrictFile{}, err
	}
	district, err := q.DistrictFor(checkCtx, OpDistrictLoad)
	if err != nil {
		return view.DistrictFile{}, err
	}
	f, position, err := q.registry.CurrentFile(ctx, district)
	if err != nil {
		return view.DistrictFile{}, err
	}
	for i := range f.Procedures {
		f.Procedures[i].Version = 0 // the one in force, whenever the file is loaded
	}
	doc := view.DistrictFile{District: district, Position: position, File: string(source.FormatDistrict(f))}
	for key := range q.node.Districts.Cached(district).Timeline.Adoptions() {
		if key != organisation.BaseCalendar {
			doc.Adopted = append(doc.Adopted, key)
		}
	}
	return doc, nil
}
