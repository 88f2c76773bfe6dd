package annex

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
)

// This file reads a fee or a time limit that a list spreads over several columns, and the unit in which a list states
// its fees.

// columnPart says what sets a column apart from the other columns of its kind. A field is "" unless the heading names
// exactly one charge, or exactly one way of applying.
type columnPart struct{ charge, channel string }

//i18n:keep vocabulary
func partOf(heading string) (part columnPart) {
	text := words(heading)
	switch hasPlainFee := has(strings.ReplaceAll(text, "le phi", ""), "phi"); {
	case hasPlainFee && !has(text, "le phi"):
		part.charge = "Phí"
	case !hasPlainFee && has(text, "le phi"):
		part.charge = "Lệ phí"
	}

	channels := filter([]string{"trực tiếp", "trực tuyến", "bưu chính"}, func(name string) bool { return has(text, words(name)) })
	if len(channels) == 1 {
		part.channel = channels[0]
	}
	return part
}

// complements reports whether two columns of one kind both apply, as "Phí" and "Lệ phí" do, or "Trực tiếp" (in person)
// and "Trực tuyến" (online).
func (p columnPart) complements(other columnPart) bool {
	differ := func(a, b string) bool { return a != "" && b != "" && a != b }
	return differ(p.charge, other.charge) || differ(p.channel, other.channel)
}

// joined returns the text of the row's columns of one kind, feeColumn or limitColumn. If the cells differ, each gets a
// label, as in "Phí: 20.000 đồng; Lệ phí: 50.000 đồng". A blank cell is left out, and so is "Không" (none) in the column
// of one of two charges. The error is that of [inDong].
func (r *listedRow) joined(column int) (text string, err error) {
	var values, labelled []string
	for _, position := range r.table.positions[column] {
		heading := r.table.headings[position]
		value := strings.Join(r.linesAt(position), " ")
		if column == feeColumn {
			if value, err = inDong(roundStored(value), heading+" "+r.table.feeUnit); err != nil {
				return "", err
			}
		}

		part := partOf(heading)
		isNone := part.channel == "" && slices.Contains([]string{"khong", "khong co", "khong quy dinh", "0"}, words(value))
		if value == "" || isNone {
			text = cmp.Or(text, value)
			continue
		}
		values = append(values, value)
		if column == feeColumn && wholeAmount().MatchString(value) {
			//i18n:keep vocabulary
			value = i18n.Number(value).VI + " đồng"
		}
		labelled = append(labelled, i18n.Capitalise(strings.TrimSpace(part.charge+" "+part.channel))+": "+value)
	}

	// Two equal charges are both due, whereas an applicant uses only one channel.
	hasTwoCharges := len(labelled) > 1 && slices.ContainsFunc(labelled, func(label string) bool {
		return partOf(label).charge != partOf(labelled[0]).charge
	})
	switch distinct := slices.Compact(values); {
	case len(distinct) > 1 || (column == feeColumn && hasTwoCharges):
		return strings.Join(labelled, "; "), nil
	case len(distinct) == 1:
		return distinct[0], nil
	}
	return text, nil
}

//i18n:keep vocabulary
var (
	// feeUnit captures the multiple of a đồng in a heading such as "Lệ phí (1.000 đồng)", normalised by [words].
	feeUnit = pattern(`\b(nghin|ngan|1 ?000|trieu) ?(?:dong|d|vnd)\b|\b(nghin|trieu|thousands?)\b`)
	// unitCaption matches a cell that only states the unit of a table, such as "Đơn vị tính: nghìn đồng".
	unitCaption = pattern(`^(?:don vi(?: tinh)? |dvt )?(?:nghin|ngan|1 ?000|trieu) ?(?:dong|d|vnd)$`)
	wholeAmount = pattern(`^\d{1,12}$`)
	// plainAmount matches a number that means the same whether a point or a comma separates the thousands.
	plainAmount = pattern(`^\d{1,9}(?:[.,]\d{1,2})?$`)
	// groupedAmount captures a whole number of đồng, such as "20.000" or "20,000", without any zero fraction.
	groupedAmount = pattern(`^([1-9]\d{0,2}(?:[., ]\d{3})+|\d+)(?:[.,]00?)?$`)
	ownCurrency   = pattern(`(?i)\d ?(?:(?:nghìn|ngàn|triệu) )?(?:đồng|vn[dđ]|usd|đ(?:$|\PL))`)
)

// inDong converts a fee from the unit that its heading states. For example, "50" under "Lệ phí (nghìn đồng)" gives
// "50000". A cell without digits, or with its own currency, is returned unchanged. Any other cell under such a heading
// is an error, such as "1.500", which could mean 1,500 or 1,500,000 đồng.
func inDong(cell, heading string) (string, error) {
	unit := feeUnit().FindString(words(heading))
	if amount := groupedAmount().FindStringSubmatch(cell); unit == "" && amount != nil {
		return i18n.Fold(amount[1]), nil // only the digits
	}
	if unit == "" || !strings.ContainsAny(cell, "0123456789") || ownCurrency().MatchString(cell) {
		return cell, nil
	}
	if !plainAmount().MatchString(cell) {
		//i18n:keep sample
		return "", i18n.NewError("the fees are stated in thousands or millions, so “%s” is unclear; write the amount with its currency, such as “50.000 đồng”", shorten(cell, 120))
	}

	amount, _ := strconv.ParseFloat(strings.Replace(cell, ",", ".", 1), 64) // plainAmount has checked it
	if strings.HasPrefix(unit, "trieu") {
		amount *= 1000
	}
	return strconv.FormatFloat(math.Round(amount*1000), 'f', 0, 64), nil
}
