package admin

import (
	"cmp"
	"context"
	"net/url"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/service/districtconfig"
	"github.com/motcua/motcua/engine/internal/storage/kv"
)

// noteProgramsOfMerger names in the response the tokens that a merger ends, and the webhooks that must be replaced. A
// webhook does not receive events from the other merged districts. No delivery fails, so no alert would reveal that.
func (b *effectBuilder) noteProgramsOfMerger(ctx context.Context, effect *districtconfig.Effect) error {
	absorbed := effect.Absorbed()
	if absorbed == nil {
		return nil
	}

	for _, former := range absorbed {
		holders, err := b.holdersOfEndingTokens(ctx, former, effect.After)
		if err != nil {
			return err
		}
		if len(holders) > 0 {
			b.note("the merger ends these tokens of %v: %s; issue new ones to the programs that are still needed",
				b.Districts.DistrictTitle(ctx, former.District), strings.Join(holders, ", "))
		}
	}

	var hosts []string
	for _, log := range append(effect.After.Timeline.Latest().Continues(), effect.After.District) {
		hooks, err := kv.All[storedWebhook](ctx, b.Store, kv.Webhook, log)
		if err != nil {
			return errmap.Wrap(err)
		}
		for _, hook := range hooks {
			if address, err := url.Parse(hook.Value.URL); err == nil { // the rest of the URL may be secret
				hosts = districtconfig.AppendNew(hosts, address.Host)
			}
		}
	}
	if len(hosts) > 0 {
		b.note("after the merger, the webhooks to %s will not report all cases of %s; replace them with new webhooks as soon as the merger is in force",
			strings.Join(hosts, ", "), effect.Names.District.In(b.Lang))
	}
	return nil
}

// holdersOfEndingTokens returns the sorted names of the services and officers whose tokens end when former merges into
// successor. A service's token ends unless it is for a whole province, and an officer's token ends with the post.
func (b *effectBuilder) holdersOfEndingTokens(
	ctx context.Context, former, successor *configlog.State,
) ([]string, error) {
	tokens, tokensErr := kv.All[storedToken](ctx, b.Store, kv.Token, former.District)
	names, namesErr := b.Districts.DisplayNames(ctx, former.District)
	now, nowErr := b.Districts.Now(ctx)
	if err := cmp.Or(tokensErr, namesErr, nowErr); err != nil {
		return nil, errmap.Wrap(err)
	}

	var holders []string
	for _, item := range tokens {
		token := &item.Value
		isValid := former.Timeline.HasServedSince(token.Officer, token.Made)
		switch {
		case !token.Until.After(now):
		case token.Service != nil && token.Service.Province == "":
			holders = append(holders, token.Service.Name)
		case isValid && !successor.Timeline.Latest().IsServing(token.Officer):
			holders = append(holders, names.Officer(token.Officer))
		}
	}
	slices.Sort(holders)
	return slices.Compact(holders), nil
}
