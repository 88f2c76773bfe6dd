package city

import (
	"embed"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/procedures"
)

// File is the YAML file of a district to simulate. If Quiet is set, the district gets no random applications. Its only
// cases are then requests from other districts, and any cases that are scheduled specially for it.
type File struct {
	Name  string
	Text  []byte
	Quiet bool

	// played lists the procedures to simulate in a ward that inherits its procedures from the province. Such a ward's
	// own file lists none.
	played []organisation.Procedure
	// role says what a special district tests, such as "easy-first" or "flu". It is "" for an ordinary district.
	role string
	// setUp, if set, schedules the district's cases instead of random applications. It is a function so that the code
	// for special districts is linked only into programs that use them.
	setUp func(*district)
}

// SampleDistricts returns the district files for a simulation in which n wards receive applications. It uses the sample
// wards that are bundled with the program, and adds numbered copies if there are too few.
//
// All the sample wards are included even if n is smaller, because they consult each other. The extra wards are marked
// Quiet, and so get no applications. The last file describes the offices of the city itself.
func SampleDistricts(n int) ([]File, error) {
	samples := procedures.Wards()
	var files []File
	for i := range max(n, len(samples)) {
		name := samples[i%len(samples)]
		text, err := procedures.District(name)
		if err != nil {
			return nil, err
		}
		if round := i / len(samples); round > 0 {
			text, name = numberedCopy(text, name, strconv.Itoa(round+1))
		}
		files = append(files, File{Name: name + ".yaml", Text: text, Quiet: i >= n})
	}
	text, err := procedures.District(procedures.CityOffices)
	return append(files, File{Name: procedures.CityOffices + ".yaml", Text: text, Quiet: true}), err
}

//go:embed world/*.yaml
var world embed.FS

// World returns the YAML file of the named procedure. It looks first in this package's world directory, which holds
// procedures written for the simulation. It then looks in the catalogue that is bundled with the program.
//
// World is the default for [Config.Procedures]. Most of this package's districts, such as [DemoDistricts] and
// [HabitDistricts], need the procedures in the world directory.
func World(name string) ([]byte, error) {
	if text, err := world.ReadFile("world/" + name + ".yaml"); err == nil {
		return text, nil
	}
	return procedures.Load(name)
}

// ScenarioDistrict returns the file of a district whose procedures and units allow every scenario of misconduct to be
// played.
func ScenarioDistrict() File { return worldFile("thanh-pho-mo-phong") }

func worldFile(district string) File {
	text, err := World(district)
	if err != nil {
		panic(err) // cannot happen, because the file is embedded
	}
	return File{Name: district + ".yaml", Text: text}
}

// worldCopy makes a district for one test, by copying a district file from the embedded world directory. The number n
// makes the copy's name unique, and role says what is tested, such as "easy-first" or "flu".
//
// The copy gets no random applications. Instead, the given function schedules its cases, which use the district's first
// procedure.
func worldCopy(original string, n int, role string, schedule func(*workload)) File {
	text, name := numberedCopy(worldFile(original).Text, original, strconv.Itoa(n))
	return File{Name: name + ".yaml", Text: text, Quiet: true, role: role, setUp: func(d *district) {
		schedule(&workload{site{d, d.city.models[d.file.Procedures[0].Name]}, d.city, Start})
	}}
}

// numberedCopy makes a district's YAML file describe a new district, by appending the number n to its name and title.
// For example, with n = "2", "phuong-thu" becomes "phuong-thu-2". It returns the new file and the new name.
func numberedCopy(text []byte, name, n string) ([]byte, string) {
	lines := strings.Split(string(text), "\n")
	for i, line := range lines {
		if line == "district: "+name {
			lines[i] += "-" + n
		} else if strings.HasPrefix(line, "title: ") {
			lines[i] = strings.ReplaceAll(line, " |", " "+n+" |") + " " + n
		}
	}
	return []byte(strings.Join(lines, "\n")), name + "-" + n
}
