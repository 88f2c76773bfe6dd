package view

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/i18n"
)

// Catalogue lists every procedure version in the store.
type Catalogue struct {
	Procedures []CatalogueVersion `json:"procedures"`
}

// CatalogueVersion is one version, with the districts that use it for new cases.
type CatalogueVersion struct {
	VersionRef
	Title     string   `json:"title"`
	Code      string   `json:"code"` // in the national catalogue; "" if it has none
	Districts []string `json:"districts"`
}

// NewCatalogue returns the document of the given versions.
func NewCatalogue(all []engine.CatalogueVersion, lang i18n.Lang) Catalogue {
	v := Catalogue{Procedures: []CatalogueVersion{}}
	for _, p := range all {
		x := CatalogueVersion{
			VersionRef: VersionRef{p.Name, p.Version, p.Identity, p.Wording}, Title: p.Title.In(lang), Code: p.Code, Districts: []string{},
		}
		for _, r := range p.Runs {
			x.Districts = append(x.Districts, r.District)
		}
		v.Procedures = append(v.Procedures, x)
	}
	return v
}

// ShowPublished returns the part of the catalogue that was just published.
func ShowPublished(ctx context.Context, eng *engine.Engine, lang i18n.Lang, published []engine.Published) (Catalogue, error) {
	all, err := eng.Catalogue(ctx)
	return NewCatalogue(slices.DeleteFunc(all, func(v engine.CatalogueVersion) bool {
		return !slices.ContainsFunc(published, func(p engine.Published) bool { return p.Identity == v.Identity })
	}), lang), err
}

// Text returns one row per version.
func (c Catalogue) Text(lang i18n.Lang) string {
	p := Printer{Lang: lang}
	rows := Table{{
		p.Say("thủ tục", "procedure"), p.Say("mã", "code"), p.Say("tên", "title"),
		p.Say("phiên bản", "version"), p.Say("địa phương", "districts"),
	}}
	for _, v := range c.Procedures {
		rows.Row(v.Procedure, v.Code, truncate(v.Title, 60), fmt.Sprint(v.Version), FormatCount(len(v.Districts)))
	}
	p.Table("", 3, rows...)
	return p.String()
}

// Coverage reports which districts run which procedures, and how well.
type Coverage struct {
	Districts  []string            `json:"districts"`
	Titles     map[string]string   `json:"district_titles"`
	Procedures []ProcedureCoverage `json:"procedures"`
	Common     []string            `json:"common"` // procedures that all districts run in the same version
}

// ProcedureCoverage is one procedure across all districts.
type ProcedureCoverage struct {
	Procedure string             `json:"procedure"`
	Title     string             `json:"title"`
	Districts []DistrictCoverage `json:"districts"`
	Lacking   []string           `json:"lacking"` // districts that do not run it
	// Best is the district with the highest on-time share among those with enough settled
	// cases, or null.
	Best *string `json:"best"`
}

// DistrictCoverage is one procedure in one district.
type DistrictCoverage struct {
	District string              `json:"district"`
	Version  int                 `json:"version"`
	Identity string              `json:"identity"`
	Since    *time.Time          `json:"since"`  // null: from the beginning
	Within   map[string][]string `json:"within"` // the allowances that the district tightened
	CaseCounts
	OnTime *float64 `json:"on_time"` // share of the settled cases; null if there are none

	tightened []string // Within as text
}

// CaseCounts counts the cases of a procedure.
type CaseCounts struct {
	Cases int64 `json:"cases"`
	Late  int64 `json:"late"` // open, and an office is late
	// Settled counts cases that people filed and that were settled under a time limit.
	// SettledLate counts those settled after the due in force.
	Settled     int64 `json:"settled"`
	SettledLate int64 `json:"settled_late"`
}

func (c CaseCounts) plus(o CaseCounts) CaseCounts {
	return CaseCounts{c.Cases + o.Cases, c.Late + o.Late, c.Settled + o.Settled, c.SettledLate + o.SettledLate}
}

func (c CaseCounts) onTimeShare() *float64 {
	if c.Settled == 0 {
		return nil
	}
	return new(float64(c.Settled-c.SettledLate) / float64(c.Settled))
}

// minSettled is the number of settled cases that a district needs to be compared.
const minSettled = 20

// ShowCoverage returns the coverage of all procedures and districts.
func ShowCoverage(ctx context.Context, eng *engine.Engine, lang i18n.Lang) (Coverage, error) {
	doc := Coverage{Procedures: []ProcedureCoverage{}, Common: []string{}}
	var err error
	if doc.Districts, err = eng.Districts(ctx); err != nil {
		return doc, err
	}
	doc.Districts = nonNil(doc.Districts)
	if doc.Titles, err = externalTitles(ctx, eng, lang, doc.Districts, nil); err != nil {
		return doc, err
	}
	all, err := eng.Catalogue(ctx)
	if err != nil {
		return doc, err
	}
	overviews, err := eng.Overview(ctx, engine.Grouping{Procedure: true})
	if err != nil {
		return doc, err
	}
	type key struct{ district, procedure string }
	counts := map[key]CaseCounts{}
	for _, o := range overviews {
		for _, g := range o.Groups {
			k := key{o.District, g.Procedure}
			counts[k] = counts[k].plus(CaseCounts{g.Cases, g.Late, g.Settled, g.SettledLate})
		}
	}
	for _, v := range all {
		if len(doc.Procedures) == 0 || doc.Procedures[len(doc.Procedures)-1].Procedure != v.Name {
			doc.Procedures = append(doc.Procedures, ProcedureCoverage{Procedure: v.Name, Districts: []DistrictCoverage{}, Lacking: []string{}})
		}
		p := &doc.Procedures[len(doc.Procedures)-1]
		p.Title = v.Title.In(lang)
		for _, r := range v.Runs {
			x := DistrictCoverage{District: r.District, Version: v.Version, Identity: v.Identity,
				Since: timeOrNull(r.Since), Within: map[string][]string{},
				CaseCounts: counts[key{r.District, v.Name}]}
			x.OnTime = x.onTimeShare()
			for _, t := range r.Within {
				x.Within[t.Name], x.tightened = formatLimits(t.Tightening), append(x.tightened, describeTightened(t, lang))
			}
			p.Districts = append(p.Districts, x)
		}
	}
	for i := range doc.Procedures {
		p := &doc.Procedures[i]
		slices.SortFunc(p.Districts, func(a, b DistrictCoverage) int { return strings.Compare(a.District, b.District) })
		for _, d := range doc.Districts {
			if !slices.ContainsFunc(p.Districts, func(r DistrictCoverage) bool { return r.District == d }) {
				p.Lacking = append(p.Lacking, d)
			}
		}
		var best *DistrictCoverage
		for j := range p.Districts {
			if d := &p.Districts[j]; d.Settled >= minSettled && (best == nil || *d.OnTime > *best.OnTime) {
				best, p.Best = d, &d.District
			}
		}
		if len(p.Lacking) == 0 && len(doc.Districts) > 0 &&
			!slices.ContainsFunc(p.Districts, func(r DistrictCoverage) bool { return r.Identity != p.Districts[0].Identity }) {
			doc.Common = append(doc.Common, p.Procedure)
		}
	}
	return doc, nil
}

// Text returns one row per procedure, followed by the differing versions and the tightened
// allowances.
func (c Coverage) Text(lang i18n.Lang) string {
	p := Printer{Lang: lang}
	if len(c.Districts) == 0 {
		p.Line("%s", p.Say("Chưa có địa phương nào; nạp bằng motcua district load",
			"There are no districts yet; load one with motcua district load"))
		return p.String()
	}
	rows := Table{{p.Say("thủ tục", "procedure"), p.Say("phiên bản", "version"), p.Say("làm tốt nhất", "best"),
		p.Say("địa phương chưa có", "missing in"), p.Say("địa phương", "districts"),
		p.Say("hồ sơ", "cases"), p.Say("đang trễ", "late now"), p.Say("đúng hạn", "on time")}}
	for _, x := range c.Procedures {
		var versions []string
		var sum CaseCounts
		for _, d := range x.Districts {
			versions = append(versions, fmt.Sprint(d.Version))
			sum = sum.plus(d.CaseCounts)
		}
		slices.Sort(versions)
		rows.Row(truncate(x.Title, 48), strings.Join(slices.Compact(versions), ", "), titleOf(c.Titles, deref(x.Best)),
			truncate(joinTitles(c.Titles, x.Lacking), 32), fmt.Sprintf("%d/%d", len(x.Districts), len(c.Districts)),
			FormatCount(int(sum.Cases)), FormatCount(int(sum.Late)), p.Percent(sum.Settled-sum.SettledLate, sum.Settled))
	}
	p.Table("", 4, rows...)
	p.Line("")
	p.Line("%s: %s", p.Say("Mọi địa phương giải quyết như nhau", "Identical in every district"),
		p.Count(len(c.Common), "thủ tục", "procedure", "procedures"))
	for _, x := range c.Procedures {
		runs := map[int][]string{}
		for _, d := range x.Districts {
			runs[d.Version] = append(runs[d.Version], d.District)
		}
		if len(runs) < 2 {
			continue
		}
		var versions []string
		for _, v := range slices.Sorted(maps.Keys(runs)) {
			versions = append(versions, fmt.Sprintf("%d (%s)", v, joinTitles(c.Titles, runs[v])))
		}
		p.Line("%s %s: %s", p.Say("Khác phiên bản:", "Versions differ:"), x.Title, strings.Join(versions, ", "))
	}
	for _, x := range c.Procedures {
		for _, d := range x.Districts {
			for _, s := range d.tightened {
				p.Line("%s %s, %s, %s", p.Say("Rút ngắn:", "Shortened:"), titleOf(c.Titles, d.District), x.Title, s)
			}
		}
	}
	return p.String()
}

// Verification compares databases that should hold and run the same catalogue. Call Add for
// each database, then Compare.
type Verification struct {
	Sources     []string     `json:"sources"`
	Procedures  int          `json:"procedures"` // procedures whose latest version every source holds
	Divergences []Divergence `json:"divergences"`
	// Reworded lists procedures of which one version has the same rules everywhere but differs
	// in titles, fees, legal sources or national statuses.
	Reworded []string `json:"reworded"`

	copies   map[string][]VersionCopy // by procedure
	readable []string                 // the sources that could be read
}

// Divergence is one difference between the databases. Kind is one of:
//
//   - "missing": a database lacks the latest version that another holds
//   - "rules": the same version has different rules
//   - "version": districts use different versions for new cases
//   - "unreadable": a database is corrupt
type Divergence struct {
	Kind      string        `json:"kind"`
	Procedure string        `json:"procedure"`
	Message   string        `json:"message"`
	Copies    []VersionCopy `json:"copies"`
}

// VersionCopy is a procedure version as a database holds it, or as one of its districts runs
// it.
type VersionCopy struct {
	Source   string `json:"source"`
	District string `json:"district"` // "": the database itself
	Version  int    `json:"version"`
	Identity string `json:"identity"` // "": the database lacks this version

	wording string
}

// Add adds a database, given the results of its [engine.Engine.Catalogue]. It records an
// engine.ErrCorrupt as a divergence and returns any other error.
func (v *Verification) Add(source string, all []engine.CatalogueVersion, err error) error {
	v.Sources = append(v.Sources, source)
	if errors.Is(err, engine.ErrCorrupt) {
		v.Divergences = append(v.Divergences, Divergence{Kind: "unreadable", Message: err.Error(), Copies: []VersionCopy{{Source: source}}})
		return nil
	}
	if err != nil {
		return err
	}
	v.readable = append(v.readable, source)
	if v.copies == nil {
		v.copies = map[string][]VersionCopy{}
	}
	for _, x := range all {
		v.copies[x.Name] = append(v.copies[x.Name], VersionCopy{source, "", x.Version, x.Identity, x.Wording})
		for _, r := range x.Runs {
			v.copies[x.Name] = append(v.copies[x.Name], VersionCopy{source, r.District, x.Version, x.Identity, x.Wording})
		}
	}
	return nil
}

// Compare finds the divergences between the databases that were added.
func (v *Verification) Compare(lang i18n.Lang) {
	p := Printer{Lang: lang}
	v.Reworded = []string{}
	for name, copies := range sortedByKey(v.copies) {
		wordings := map[string]string{} // by identity
		for _, c := range copies {
			if cmp.Or(wordings[c.Identity], c.wording) != c.wording {
				v.Reworded = append(v.Reworded, name)
				break
			}
			wordings[c.Identity] = c.wording
		}
		latest := slices.MaxFunc(copies, func(a, b VersionCopy) int { return cmp.Compare(a.Version, b.Version) }).Version
		var lacking []VersionCopy
		var where []string
		for _, source := range v.readable {
			if !slices.ContainsFunc(copies, func(c VersionCopy) bool { return c.Source == source && c.Version == latest }) {
				lacking, where = append(lacking, VersionCopy{Source: source, Version: latest}), append(where, source)
			}
		}
		if lacking == nil {
			v.Procedures++
		} else {
			v.Divergences = append(v.Divergences, Divergence{"missing", name,
				fmt.Sprintf(p.Say("phiên bản %d không có trong %s", "version %d is not in %s"), latest, strings.Join(where, ", ")), lacking})
		}
		check := func(kind, message string, differ func(a, b *VersionCopy) bool) {
			var differing []VersionCopy
			for i := range copies {
				if slices.ContainsFunc(copies, func(o VersionCopy) bool { return differ(&copies[i], &o) }) {
					differing = append(differing, copies[i])
				}
			}
			if differing != nil {
				v.Divergences = append(v.Divergences, Divergence{kind, name, message, differing})
			}
		}
		check("rules", p.Say("cùng một phiên bản mà quy tắc khác nhau", "the same version has different rules"),
			func(a, b *VersionCopy) bool { return a.Version == b.Version && a.Identity != b.Identity })
		check("version", p.Say("các địa phương đang dùng phiên bản khác nhau", "districts use different versions for new cases"),
			func(a, b *VersionCopy) bool { return a.District != "" && b.District != "" && a.Version != b.Version })
	}
}

// Text lists each divergence with the versions involved.
func (v Verification) Text(lang i18n.Lang) string {
	p := Printer{Lang: lang}
	for _, d := range v.Divergences {
		p.Line("%s: %s", cmp.Or(d.Procedure, strings.Join(v.Sources, ", ")), d.Message)
		var rows [][]string
		for _, c := range d.Copies {
			if c.Identity == "" {
				continue
			}
			version, where := fmt.Sprintf("%s %d", p.Say("phiên bản", "version"), c.Version), c.Source+textIf(c.District != "", ": "+c.District)
			i := slices.IndexFunc(rows, func(r []string) bool { return r[0] == version && r[1] == c.Identity[:12] })
			if i < 0 {
				rows = append(rows, []string{version, c.Identity[:12], where})
				continue
			}
			rows[i][2] = truncate(rows[i][2]+", "+where, 100)
		}
		p.Table("  ", 3, rows...)
	}
	for _, name := range v.Reworded {
		p.Line("%s: %s", name, p.Say("cùng quy tắc, nhưng khác tên gọi, phí, căn cứ hoặc mã trạng thái",
			"same rules, but different titles, fees, legal sources or national statuses"))
	}
	if len(v.Divergences) == 0 && len(v.Reworded) == 0 {
		p.Line("%s", p.Say("Giống nhau: ", "Identical: ")+p.Count(v.Procedures, "thủ tục", "procedure", "procedures"))
	}
	return p.String()
}
