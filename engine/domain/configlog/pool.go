package configlog

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"slices"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/canonical"
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/domain/indicator"
	"github.com/motcua/motcua/engine/i18n"
)

// Parser parses the JSON bodies of the two kinds of configuration records that are expensive to read. These are
// calendars and indicator sets. It is an interface so that results can be cached; see [Pool]. Each method's second
// result says why the body is invalid, and is the zero Text on success.
type Parser interface {
	Calendar(body string) (*calendar.Calendar, i18n.Text)
	IndicatorSet(body string) (*finding.IndicatorSet, i18n.Text)
}

// IsEditionOf reports whether a district uses some version of a shared indicator set. recorded is the set that the
// district has recorded, and common is the current version of the shared set.
//
// If the shared set is named "standard" or "general", like the built-in sets, the recorded content must equal the
// current or an earlier released version. The name is not enough, because anybody can record a set under any name. For
// any other set, the earlier versions are unknown, so only the names are compared.
func IsEditionOf(recorded, common *finding.IndicatorSet) bool {
	name := common.Data().Name
	earlier, isShipped := earlierEditions[name]
	if !isShipped {
		return recorded.Data().Name == name
	}

	sum := sha256.Sum256([]byte(recorded.JSON()))
	return recorded.JSON() == common.JSON() || slices.Contains(earlier, hex.EncodeToString(sum[:]))
}

// earlierEditions holds the SHA-256 hashes of earlier releases of the built-in indicator sets, keyed by name. When you
// change a released set, add its old hash here. Otherwise an audit would report every district that recorded the old
// version as having altered the rules.
var earlierEditions = map[string][]string{
	"standard": {},
	"general":  {},
}

// maxPooledIndicatorSets is the maximum number of indicator sets that a Pool caches.
const maxPooledIndicatorSets = 16

// Pool is a [Parser] that caches parsed calendars and indicator sets. Parsing these is most of the cost of reading a
// configuration log, and most districts have the same indicator set and similar calendars. The zero value is ready for
// use. A Pool is not safe for concurrent use.
type Pool struct {
	calendars     calendar.Pool
	indicatorSets map[string]*finding.IndicatorSet // keyed by JSON body
}

// Calendar parses a calendar from the JSON body of a record, using the pool's cache. It implements [Parser].
func (p *Pool) Calendar(body string) (_ *calendar.Calendar, reason i18n.Text) {
	cal, err := p.calendars.Read(body)
	if err != nil {
		return nil, canonical.Unreadable(err)
	}
	return cal, i18n.Text{}
}

// IndicatorSet parses an indicator set from the JSON body of a record. It implements [Parser], and returns the same
// cached value for equal bodies. To limit memory use, it empties the cache when the cache is full.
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
