package finding

import (
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/finding/indicator"
	"github.com/motcua/motcua/engine/history"
	"github.com/motcua/motcua/engine/i18n"
)

// params reads the parameters of one indicator. Every parameter that is read must be
// given, and every one given must be read. After a fault the methods return a harmless
// value.
type params struct {
	*checker
	path  string
	given []indicator.Parameter
	known []string
}

// value returns the text of a parameter and whether it is given.
func (p *params) value(name string) (string, bool) {
	p.known = append(p.known, name)
	for _, g := range p.given {
		if g.Name == name {
			return g.Value, true
		}
	}
	p.fault(p.path, "thiếu tham số «"+name+"»", "the parameter «"+name+"» is missing")
	return "", false
}

// count reads a whole number of at least 1.
func (p *params) count(name string) int {
	return p.number(name, 1, 1_000_000, "số nguyên từ 1 trở lên", "a whole number of at least 1")
}

// percent reads a share such as "80%".
func (p *params) percent(name string) int {
	return p.number(name, 0, 100, "tỷ lệ như «80%»", "a share such as «80%»")
}

func (p *params) number(name string, least, most int, vi, en string) int {
	s, ok := p.value(name)
	if !ok {
		return least
	}
	if least == 0 {
		digits, found := strings.CutSuffix(s, "%")
		s, ok = digits, found
	}
	n, err := strconv.Atoi(s)
	if !ok || err != nil || n < least || n > most {
		p.fault(p.path+"."+name, "cần "+vi, "must be "+en)
		return least
	}
	return n
}

// counts reads ascending whole numbers, such as "5, 10, 20".
func (p *params) counts(name string) (list []int) {
	s, ok := p.value(name)
	for word := range strings.SplitSeq(s, ",") {
		n, err := strconv.Atoi(strings.TrimSpace(word))
		if ok && (err != nil || n < 1 || len(list) > 0 && n <= list[len(list)-1]) {
			p.fault(p.path+"."+name, "cần các số nguyên tăng dần, như «5, 10, 20»", "must be whole numbers that ascend, such as «5, 10, 20»")
			return nil
		}
		list = append(list, n)
	}
	return list
}

// limit reads a time limit such as "8 working hours".
func (p *params) limit(name string) calendar.Limit {
	s, ok := p.value(name)
	if !ok {
		return calendar.Limit{N: 1, Unit: calendar.WorkingDay}
	}
	l, err := calendar.ParseLimit(s)
	if err != nil {
		text := i18n.ErrorText(err)
		p.fault(p.path+"."+name, text.VI, text.EN)
	}
	return l
}

// choice reads one of several words and returns its index.
func (p *params) choice(name string, words ...string) int {
	s, ok := p.value(name)
	i := slices.Index(words, s)
	if ok && i < 0 {
		list := strings.Join(words, ", ")
		p.fault(p.path+"."+name, "chọn một trong: "+list, "choose one of: "+list)
	}
	return max(i, 0)
}

// procedure reads the name of a procedure.
func (p *params) procedure(name string) string {
	s, ok := p.value(name)
	if ok && !idPattern.MatchString(s) {
		p.fault(p.path+"."+name, "cần tên một thủ tục, như «assigned-task»", "must be the name of a procedure, such as «assigned-task»")
	}
	return s
}

// field reads the name of a case field. A procedure need not have that field.
func (p *params) field(name string) string {
	s, ok := p.value(name)
	if ok && !idPattern.MatchString(strings.ReplaceAll(s, "_", "-")) {
		p.fault(p.path+"."+name, "cần tên một trường dữ liệu, như «received_on»", "must be the name of a field, such as «received_on»")
	}
	return s
}

func (p *params) level() history.Level {
	return history.Level(p.choice("level", "officer", "unit", "division"))
}

// times reads a small number of repetitions.
func (p *params) times(name string) int {
	const most = 7
	return p.number(name, 1, most, "số nguyên từ 1 đến "+strconv.Itoa(most), "a whole number from 1 to "+strconv.Itoa(most))
}

// checkUnknown reports the parameters that were given but not read.
func (p *params) checkUnknown() {
	for _, g := range p.given {
		if !slices.Contains(p.known, g.Name) {
			p.fault(p.path+"."+g.Name, "không có tham số này; có: "+strings.Join(p.known, ", "),
				"there is no such parameter; there are: "+strings.Join(p.known, ", "))
		}
	}
}
