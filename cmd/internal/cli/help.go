package cli

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine/i18n"
)

// localiseHelp replaces cobra's English help, for root and all its commands, with help in the user's language.
func (a *App) localiseHelp(root *cobra.Command) {
	root.PersistentFlags().BoolP("help", "h", false, a.Say("Show help for the command"))
	root.SetUsageFunc(func(c *cobra.Command) error {
		_, err := fmt.Fprint(c.OutOrStderr(), a.usage(c))
		return err
	})
	root.SetHelpFunc(func(c *cobra.Command, _ []string) {
		fmt.Fprint(c.OutOrStdout(), strings.TrimRight(cmp.Or(c.Long, c.Short), "\n"), "\n")
		if !c.IsAdditionalHelpTopicCommand() {
			fmt.Fprint(c.OutOrStdout(), "\n", a.usage(c))
		}
	})
	root.InitDefaultHelpCmd()
	root.InitDefaultCompletionCmd()
	for _, c := range root.Commands() {
		switch c.Name() {
		case "help":
			c.Use, c.Long = "help [COMMAND]", ""
			c.Short = a.Say("Show help for a command")
		case "completion":
			c.Long = ""
			c.Short = a.Say("Generate a completion script for bash, zsh, fish or PowerShell")
			for _, shell := range c.Commands() {
				shell.Short = a.Say("Generate the completion script for ") + shell.Name()
				shell.Long = a.Say("Print the completion script for %s. Load it from the shell's start-up file.", shell.Name())
			}
		}
	}
}

func (a *App) usage(c *cobra.Command) string {
	p := render.NewPrinter(a.Lang)
	p.Line("%s", p.Say("Usage:"))
	if c.Runnable() {
		line := translatePlaceholders(c.UseLine(), a.Lang)
		if c.HasAvailableFlags() {
			line = strings.TrimSuffix(line, "[flags]") + p.Say("[flags]")
		}
		p.Line("  %s", line)
	}
	if c.HasAvailableSubCommands() {
		p.Line("  %s %s", c.CommandPath(), p.Say("[command]"))
	}
	if c.HasExample() {
		p.Line("\n%s\n%s", p.Say("Examples:"), c.Example)
	}
	if c.HasAvailableSubCommands() {
		rest := &cobra.Group{Title: p.Say("Commands")}
		if len(c.Groups()) > 0 {
			rest.Title = p.Say("Other commands")
		}
		for _, section := range append(c.Groups(), rest) {
			p.Line("\n%s:", section.Title)
			for _, sub := range c.Commands() {
				if sub.GroupID == section.ID && (sub.IsAvailableCommand() || sub.Name() == "help") {
					p.Line("  %-*s  %s", sub.NamePadding(), sub.Name(), sub.Short)
				}
			}
		}
	}
	for _, sub := range c.Commands() {
		if sub.IsAdditionalHelpTopicCommand() {
			p.Line("\n%s help %s\n  %s", c.CommandPath(), sub.Name(), sub.Short)
		}
	}
	if c.HasAvailableLocalFlags() {
		p.Line("\n%s", p.Say("Flags:"))
		printFlags(p, c.LocalFlags())
	}
	if c.HasAvailableInheritedFlags() {
		p.Line("\n%s", p.Say("Global flags:"))
		printFlags(p, c.InheritedFlags())
	}
	if c.HasAvailableSubCommands() {
		p.Line("\n%s", p.Say("Use \"%s [command] --help\" for more information about a command.", c.CommandPath()))
	}
	return p.String()
}

func printFlags(p *render.Printer, set *pflag.FlagSet) {
	var rows [][]string
	set.VisitAll(func(f *pflag.Flag) {
		if f.Hidden {
			return
		}
		name := "    --" + f.Name
		if f.Shorthand != "" {
			name = "-" + f.Shorthand + ", --" + f.Name
		}
		name += " " + translatePlaceholders(Placeholder(f), p.Lang)
		rows = append(rows, []string{strings.TrimRight(name, " "), DescribeFlag(f, p.Lang)})
	})
	p.Table("  ", 2, rows...)
}

// DescribeFlag returns the description of a flag for the help, with its default and whether it is required.
func DescribeFlag(f *pflag.Flag, lang i18n.Lang) string {
	switch {
	case f.Annotations[cobra.BashCompOneRequiredFlag] != nil:
		return i18n.T("%s (required)", f.Usage).In(lang)
	case slices.Contains([]string{"", "0", "false", "[]", "0s"}, f.DefValue):
		return f.Usage
	}
	return i18n.T("%s (default: %s)", f.Usage, f.DefValue).In(lang)
}

// placeholders translates the names of arguments and of the values of flags into Vietnamese.
var placeholders = map[string]string{
	"ADDRESS": "ĐỊA-CHỈ", "BASE": "MỐC", "CASE": "HỒ-SƠ", "CLOCK": "THỜI-HẠN", "CODE": "MÃ", "COLUMN": "CỘT", "COMMAND": "LỆNH", "CURSOR": "VỊ-TRÍ",
	"DATABASE": "CƠ-SỞ-DỮ-LIỆU", "DATE": "NGÀY", "DIGEST": "MÃ-BĂM", "DISTRICT": "ĐỊA-PHƯƠNG", "DOCUMENT": "GIẤY-TỜ",
	"DURATION": "THỜI-GIAN", "EVENT": "SỰ-KIỆN", "FIELD": "TRƯỜNG", "FILE": "TỆP", "FINDING": "DẤU-HIỆU", "FOLDER": "THƯ-MỤC",
	"FORMAT": "DẠNG", "FROM": "TỪ", "HEADING": "TIÊU-ĐỀ", "HOST": "MÁY", "ID": "MÃ", "INDICATOR": "CHỈ-SỐ", "KEY": "KHOÁ", "KIND": "LOẠI",
	"LEVEL": "CẤP", "MEANING": "NGHĨA", "MONTH": "THÁNG", "NAME": "TÊN", "NEW": "MỚI", "NUMBER": "SỐ",
	"OFFICER": "CÔNG-CHỨC", "OFFSET": "MÚI-GIỜ", "OLD": "CŨ", "ORDER": "THỨ-TỰ",
	"OTHER": "KHÁC", "OUTCOME": "KẾT-QUẢ", "PORT": "CỔNG", "PERIOD": "KỲ", "PROCEDURE": "THỦ-TỤC", "ROLE": "VAI-TRÒ", "RULE": "CÁCH-TÍNH",
	"SECRET": "KHÓA-BÍ-MẬT", "STATE": "TRẠNG-THÁI", "TASK": "TÁC-VỤ", "TEXT": "NỘI-DUNG", "TIME": "THỜI-ĐIỂM", "TO": "ĐẾN", "UNIT": "ĐƠN-VỊ",
	"URL": "ĐỊA-CHỈ", "VALUE": "GIÁ-TRỊ", "VERSION": "PHIÊN-BẢN", "YEAR": "NĂM", "ZONE": "VÙNG-GIỜ",
}

var upperCaseWord = regexp.MustCompile(`[A-Z]+`)

func translatePlaceholders(usage string, lang i18n.Lang) string {
	return upperCaseWord.ReplaceAllStringFunc(usage, func(word string) string {
		return i18n.Text{VI: cmp.Or(placeholders[word], word), EN: word}.In(lang)
	})
}

// cobraErrors translates the error messages of cobra and pflag into Vietnamese.
var cobraErrors = []struct {
	en *regexp.Regexp
	vi string
}{
	{regexp.MustCompile(`^unknown command (".*?") for "(.*?)"`), "«$2» không có lệnh $1"},
	{regexp.MustCompile(`^unknown flag: (.*)`), "không có tùy chọn $1"},
	{regexp.MustCompile(`^unknown shorthand flag: '(.*)' in .*`), "không có tùy chọn -$1"},
	{regexp.MustCompile(`^flag needs an argument: (?:'.*' in )?(.*)`), "tùy chọn $1 thiếu giá trị"},
	{regexp.MustCompile(`(?s)^invalid argument (".*") for "(.*)" flag: .*`), "giá trị $1 của $2 không đọc được"},
	{regexp.MustCompile(`^bad flag syntax: (.*)`), "tùy chọn viết sai: $1"},
	{regexp.MustCompile(`^accepts (\d+) arg\(s\), received (\d+)`), "cần $1 đối số, nhận được $2"},
	{regexp.MustCompile(`^requires at least (\d+) arg\(s\), only received (\d+)`), "cần ít nhất $1 đối số, chỉ nhận được $2"},
	{regexp.MustCompile(`^accepts at most (\d+) arg\(s\), received (\d+)`), "cần nhiều nhất $1 đối số, nhận được $2"},
	{regexp.MustCompile(`^accepts between (\d+) and (\d+) arg\(s\), received (\d+)`), "cần từ $1 đến $2 đối số, nhận được $3"},
	{regexp.MustCompile(`^required flag\(s\) (.*) not set`), "thiếu tùy chọn $1"},
	{regexp.MustCompile(`^if any flags in the group \[.*\] are set none of the others can be; \[(.*)\] were all set`), "các tùy chọn này không đi cùng nhau: $1"},
	{regexp.MustCompile(`^if any flags in the group \[(.*)\] are set they must all be set; missing \[(.*)\]`), "các tùy chọn $1 phải đi cùng nhau; thiếu $2"},
	{regexp.MustCompile(`^at least one of the flags in the group \[(.*)\] is required`), "cần ít nhất một trong các tùy chọn $1"},
}

// goDetail matches the detail that strconv and time append to an error, which means nothing to a user.
var goDetail = regexp.MustCompile(`(?s): (strconv|time)[.:].*`)

// argumentCount matches the most arguments that a command accepts, and how many it got.
var argumentCount = regexp.MustCompile(`^accepts .*(\d) arg\(s\), received (\d)$`)

// translateUsageError returns an error of cobra or pflag in both languages.
func translateUsageError(err error) i18n.Text {
	vi := err.Error()
	for _, c := range cobraErrors {
		vi = c.en.ReplaceAllString(vi, c.vi)
	}
	hint := i18n.T("see --help")
	if m := argumentCount.FindStringSubmatch(err.Error()); m != nil && m[2] > m[1] {
		hint = i18n.T("put a value with spaces in quotes, or see --help")
	}
	return i18n.Text{VI: vi + "; " + hint.VI, EN: goDetail.ReplaceAllString(err.Error(), "") + "; " + hint.EN}
}
