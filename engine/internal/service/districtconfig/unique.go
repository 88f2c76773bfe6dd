package districtconfig

import (
	"cmp"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
)

// checkCodeAndTitle prevents a district from impersonating another. It returns ErrDenied if a district's configuration
// file takes either of these:
//
//   - an office code (the prefix of case numbers) that another district has ever used;
//   - the title of another district in the same province.
//
// A duplicate is allowed if the file's author also administers the other district, or if the two districts are merged.
// An unchanged code or title is not checked, so a duplicate that was once allowed does not block later changes. The
// file must already be valid.
func (o *organisations) checkCodeAndTitle(file *checkedFile) error {
	if !file.opts.IsAlone { // the author is not just a local administrator, but administers every district
		return nil
	}

	// Check only a code or title that has changed; file.before is nil for a new district. Skip an empty code, because
	// case numbers then begin with the district's ID. Titles need to be unique only within a province.
	title := cmp.Or(file.Title, i18n.Verbatim(file.District))
	hasNewCode := file.Code != "" && (file.before == nil || file.Code != file.before.Code())
	hasNewTitle := file.Province != "" && title != o.service.DistrictTitle(o.ctx, file.District)
	if !hasNewCode && !hasNewTitle { // the usual case, which avoids reading all districts
		return nil
	}

	// Include districts that were merged into another, because their cases keep their numbers.
	logs, err := o.service.Node.Districts.Logs(o.ctx)
	if err != nil {
		return errmap.Wrap(err)
	}
	all, err := o.service.ListMetadata(o.ctx, logs)
	if err != nil {
		return err
	}

	lineage := append(o.allContinued(file.File), file.District)
	home, officer := o.author(file.File, file.opts.By)
	for _, other := range all {
		takesCode := hasNewCode && hasHadCode(other, file.Code)
		// A district that was merged into another is no longer listed, so its title is free.
		isNeighbour := other.Province == file.Province && other.ContinuedBy == ""
		takesTitle := hasNewTitle && isNeighbour && looksAlike(title, other.Title)
		if !takesCode && !takesTitle {
			continue
		}
		if slices.Contains(lineage, other.District) || o.administers(home, officer, other.District) {
			continue
		}
		if o.err != nil { // do not mistake a failed read for a missing right
			return errmap.Wrap(o.err)
		}

		message := i18n.T("another district of the province has the title “%v”", other.Title)
		if takesCode {
			message = i18n.T("the office code “%s” belongs to another district", file.Code)
		}
		hint := i18n.T("choose a different title or code, or ask an administrator of both districts to load the file")
		return &errs.Error{Kind: errs.ErrDenied, Message: message, Hint: hint}
	}
	return errmap.Wrap(o.err)
}

// hasHadCode reports whether a district has ever used the given code as the prefix of its case numbers. It ignores
// letter case and punctuation, because these are also ignored when an applicant looks up a case by its number.
func hasHadCode(district *configlog.Metadata, code string) bool {
	return slices.ContainsFunc(district.Codes, func(own string) bool { return i18n.Fold(own) == i18n.Fold(code) })
}

// looksAlike reports whether two titles are the same in Vietnamese or in English, ignoring letter case, spaces and
// punctuation.
func looksAlike(a, b i18n.Text) bool {
	return lettersOf(a.In(i18n.VI)) == lettersOf(b.In(i18n.VI)) || lettersOf(a.In(i18n.EN)) == lettersOf(b.In(i18n.EN))
}

// lettersOf returns the letters and digits of a title, in lower case, for comparing titles. Unlike [i18n.Fold] it keeps
// accents, because "Tân An" and "Tân Ân" are different places.
func lettersOf(title string) string {
	keep := func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return unicode.ToLower(r)
		}
		return -1
	}
	return strings.Map(keep, norm.NFKC.String(title))
}
