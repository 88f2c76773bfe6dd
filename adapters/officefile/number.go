package officefile

import (
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/xuri/excelize/v2"
	"github.com/xuri/nfp"

	"github.com/motcua/motcua/engine/i18n"
)

// numberFormats applies the number formats of an .xlsx or .xls workbook to its cells.
type numberFormats struct {
	byID   map[int]numberFormat
	is1904 bool // dates count from 1904 instead of 1900
}

// numberFormat is a parsed format code. Its sections are for positive numbers, negative numbers, zero and text.
type numberFormat struct {
	code     string
	sections [4]formatSection
}

// formatSection says how a format shows a value. The zero formatSection shows it as it is stored.
type formatSection struct {
	isDate, isUnclear        bool
	width                    int // to which a whole number is padded with zeros
	minDecimals, maxDecimals int
}

const negativeSection, zeroSection, textSection = 1, 2, 3

// builtInFormats lists the IDs of the formats that a workbook need not define, under a code that has the same effect.
var builtInFormats = map[string][]int{
	"General": {0, 1, 2, 3, 4, 11, 12, 13, 37, 38, 39, 40, 41, 43, 48, 49},
	"d/m/y":   {14, 15, 16, 17, 18, 19, 20, 21, 22, 45, 47},
	"$0":      {5, 6, 7, 8, 42, 44},
	"0%":      {9, 10},
	"[h]:mm":  {46},
}

func newNumberFormats() *numberFormats {
	formats := &numberFormats{byID: map[int]numberFormat{}}
	for code, ids := range builtInFormats {
		for _, id := range ids {
			formats.define(id, code)
		}
	}
	return formats
}

// define parses the format with the given ID.
func (f *numberFormats) define(id int, code string) {
	const maxCode = 255 // as in Excel; parsing takes quadratic time
	format := numberFormat{code: string([]rune(code)[:min(len([]rune(code)), maxCode)])}
	parser := nfp.NumberFormatParser()
	for i, section := range parser.Parse(format.code) {
		parsed := parseSection(section.Items, i)
		if section.Type == nfp.TokenSectionText {
			format.sections[textSection] = parsed
		}
		switch {
		case i == 0: // it also applies to the numbers that have no section of their own
			format.sections[0], format.sections[negativeSection], format.sections[zeroSection] = parsed, parsed, parsed
		case section.Type != nfp.TokenSectionText:
			format.sections[i] = parsed
		}
	}
	f.byID[id] = format
}

// parseSection interprets the section of a format code at the given index. The section is unclear unless it is a date,
// or each of its tokens is known to keep the meaning of the value.
func parseSection(tokens []nfp.Token, index int) (s formatSection) {
	harmless := [...]string{" ", " -()", " -", " "}[index] // signs, and the dash that accountants write for zero
	var digits string                                      // the placeholders and separators, such as "#,##0.00"
	var added string                                       // the text beside the value
	for _, token := range tokens {
		switch token.TType {
		case nfp.TokenTypeDateTimes:
			s.isDate = true
		case nfp.TokenTypeZeroPlaceHolder, nfp.TokenTypeHashPlaceHolder, nfp.TokenTypeDigitalPlaceHolder,
			nfp.TokenTypeDecimalPoint, nfp.TokenTypeThousandsSeparator, nfp.TokenTypeGeneral,
			nfp.TokenTypeTextPlaceHolder, nfp.TokenTypeExponential, nfp.TokenTypeFraction:
			digits += token.TValue
		case nfp.TokenTypeLiteral, nfp.TokenTypeRepeatsChar: // the parser puts an empty literal before a quoted digit
			s.isUnclear = s.isUnclear || token.TValue == ""
			added += strings.Trim(token.TValue, harmless)
		case nfp.TokenTypeCurrencyLanguage: // [$-42A] names only a language, and [$₫-42A] also a currency
			currency, _, _ := strings.Cut(strings.TrimPrefix(strings.Trim(token.TValue, "[]"), "$"), "-")
			added += currency
		case nfp.TokenTypeColor, nfp.TokenTypeAlignment, nfp.TokenTypeDenominator:
		default:
			s.isUnclear = true
		}
	}

	whole, decimals, _ := strings.Cut(digits, ".")
	if s.isDate && strings.Trim(whole, ",@") == "" { // any decimals are those of the seconds
		isElapsed := func(token nfp.Token) bool { return token.TType == nfp.TokenTypeElapsedDateTimes }
		return formatSection{isDate: true, isUnclear: slices.ContainsFunc(tokens, isElapsed)}
	}

	isScaled := strings.HasSuffix(whole, ",") || strings.HasSuffix(decimals, ",")
	isHidden := digits == "" && index != zeroSection
	amount, isAmount := i18n.ParseAmount("1"+added, i18n.VI) // an amount is in đồng anyway, so that unit adds nothing
	addsText := !isAmount || amount != "1" || strings.ContainsAny(added, ".,")
	s.isUnclear = s.isUnclear || s.isDate || isScaled || isHidden || addsText
	s.minDecimals, s.maxDecimals = strings.LastIndex(decimals, "0")+1, len(decimals)
	if strings.HasPrefix(digits, "0") && strings.Trim(digits, "0#") == "" {
		s.width = len(digits)
	}
	return s
}

// number returns the text of a numeric cell, given its stored value and the ID of its format. A date becomes
// "2026-03-02 08:05:00", and a code keeps the leading zeros that its format shows. A number is never rounded. It is
// marked as [unread] if its reader may see another number, as when 20 is shown as "20.000" or "20 nghìn đồng".
func (f *numberFormats) number(stored string, id int) string {
	value, err := strconv.ParseFloat(stored, 64)
	if err != nil {
		return stored
	}
	format, isKnown := f.byID[id]
	section := format.sections[0]
	if value < 0 {
		section = format.sections[negativeSection]
	} else if value == 0 {
		section = format.sections[zeroSection]
	}

	_, fraction, _ := strings.Cut(formatNumber(value), ".")
	looksGrouped := math.Abs(value) >= 1 && max(section.minDecimals, min(len(fraction), section.maxDecimals)) == 3
	if !isKnown || section.isUnclear || looksGrouped {
		return unread(stored + shownAs + format.code)
	}
	if section.isDate {
		date, err := excelize.ExcelDateToTime(value, f.is1904)
		switch {
		case err != nil:
			return unread(stored + shownAs + format.code)
		case value < 1:
			return date.Round(time.Second).Format(time.TimeOnly)
		}
		return date.Round(time.Second).Format(time.DateTime)
	}
	if strings.Trim(stored, decimalDigits) == "" {
		return strings.Repeat("0", max(section.width-len(stored), 0)) + stored
	}
	return stored
}

// text returns the text of a cell that is not numeric, marked as [unread] if its format adds to it.
func (f *numberFormats) text(stored string, id int) string {
	if format := f.byID[id]; format.sections[textSection].isUnclear && stored != "" {
		return unread(stored + shownAs + format.code)
	}
	return stored
}
