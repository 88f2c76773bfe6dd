package engine

import (
	"context"
	"strings"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
)

// findTwin sets r.twin if the request to void a case names the case that it duplicates. Only the
// later of two is voided, so that the earlier receipt and its due stay.
func (c *call) findTwin(ctx context.Context, r *request) error {
	ref := strings.TrimSpace(r.cmd.Values[Twin])
	if ref == "" {
		return nil
	}
	inWard := *c
	inWard.client = c.client.Within(r.key.District)
	k, err := inWard.findOwnCase(ctx, ref, OpCaseShow)
	if err != nil {
		return err
	}
	twin, err := c.loadCase(ctx, k)
	if err != nil {
		return err
	}
	own, err := c.loadCase(ctx, r.key)
	if err != nil {
		return err
	}
	var why i18n.Text
	switch number := twin.number; {
	case k == r.key || twin.Opened.After(own.Opened):
		why = i18n.Textf("hồ sơ %s không được tiếp nhận trước hồ sơ này; trong hai hồ sơ trùng, hủy hồ sơ nhập sau",
			"case %s was not opened before this one; of two duplicates, void the later", number)
	case twin.Procedure != own.Procedure || twin.Voided || twin.Ended() && twin.Visit.Stopped.Before(own.Opened):
		why = i18n.Textf("hồ sơ %s thuộc thủ tục khác, đã bị hủy, hoặc kết thúc trước khi có hồ sơ này nên không phải hồ sơ trùng",
			"case %s is no duplicate: it has another procedure, was voided, or ended before this one was opened", number)
	default:
		r.twin = number
		return nil
	}
	return c.refusalError(ctx, r, own.machine, &casefile.Refusal{
		Code: casefile.CodeNeeds, Event: Void, State: own.State, Names: []string{Twin}, Reason: why,
	})
}
