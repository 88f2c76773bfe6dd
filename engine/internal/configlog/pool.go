package configlog

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"slices"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/canonical"
	"github.com/motcua/motcua/engine/internal/indicator"
)

// Parser reads the bodies of the large records. Each method returns why a body is invalid, or the zero Text.
type Parser interface {
	Calendar(body string) (*calendar.Calendar, i18n.Text)
	IndicatorSet(body string) (*finding.IndicatorSet, i18n.Text)
}

// IsEditionOf reports whether a recorded framework is an edition of common. Anybody can record indicators under any
// name, so the name is enough only for a program's own framework, whose editions are unknown.
func IsEditionOf(recorded, common *finding.IndicatorSet) bool {
	name := common.Data().Name
	earlier, isShipped := earlierEditions[name]
	if !isShipped {
		return recorded.Data().Name == name
	}

	sum := sha256.Sum256([]byte(recorded.JSON()))
	return recorded.JSON() == common.JSON() || slices.Contains(earlier, hex.EncodeToString(sum[:]))
}

// earlierEditions has the SHA-256 hashes of the frameworks that earlier releases shipped, by name. Whoever changes a
// released framework must add its hash, or an audit would list every district that has recorded it.
var earlierEditions = map[string][]string{
	"standard": {
		"8f1ddeb4ef68901b0350b67c0de1ccfed74d4672f9b4dbfe77c6cdb66458cc40", // 0.4.0
		"e123063246822749f1fd5df8a16ab1ee233914b82f1b64ca92afd1bdb54a1e31", // 0.5.0
	},
	"general": {"e5fced70071c7ac7d004d0c4a85d74e346a861757643c343e233b8ddca4ddc17"}, // 0.4.0
}

// maxPooledIndicatorSets is the number of different frameworks at which a Pool forgets them.
const maxPooledIndicatorSets = 16

// Pool is a [Parser] that remembers what it has read. Most districts have the same framework and much the same
// calendar, and reading those is most of the work of a register. The zero value is ready. It is not safe for
// concurrent use.
type Pool struct {
	calendars     calendar.Pool
	indicatorSets map[string]*finding.IndicatorSet // by body
}

// Calendar implements [Parser].
func (p *Pool) Calendar(body string) (_ *calendar.Calendar, reason i18n.Text) {
	cal, err := p.calendars.Read(body)
	if err != nil {
		return nil, canonical.Unreadable(err)
	}
	return cal, i18n.Text{}
}

// IndicatorSet implements [Parser]. Equal bodies share one parsed framework. A full pool of frameworks is emptied, which
// bounds its memory.
func (p *Pool) IndicatorSet(body string) (_ *finding.IndicatorSet, reason i18n.Text) {
	if pooled := p.indicatorSets[body]; pooled != nil {
		return pooled, i18n.Text{}
	}

	var data indicator.Data
	if err := json.Unmarshal([]byte(body), &data); err != nil {
		return nil, canonical.Unreadable(err)
	}
	indicatorSet, diags := finding.NewIndicatorSet(data)
	if len(diags) > 0 {
		return nil, i18n.T("%s: %s", diags[0].Path, diags[0].Text)
	}

	if p.indicatorSets == nil || len(p.indicatorSets) == maxPooledIndicatorSets {
		p.indicatorSets = map[string]*finding.IndicatorSet{}
	}
	p.indicatorSets[body] = indicatorSet
	return indicatorSet, i18n.Text{}
}
