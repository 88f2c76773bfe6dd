package engine

import "context"

// ForgetOfficer erases the name and login of an officer in the whole ward of the client, including the
// district files that are scheduled for it. Their id stays in the journals, and the register records
// the erasure. It returns ErrNotFound if no name is stored.
func (c *Client) ForgetOfficer(ctx context.Context, officer string) error {
	ctx, q, err := c.beginChange(ctx)
	if err != nil {
		return err
	}
	district, err := q.OneDistrict(ctx) // an id identifies a person only within a ward
	if err == nil {
		err = q.Check(ctx, OpDistrictErase, district, officer)
	}
	if err != nil {
		return err
	}
	by, err := q.AuthorIn(ctx, district)
	if err != nil {
		return err
	}
	return q.registry.ForgetOfficer(ctx, district, officer, by)
}
