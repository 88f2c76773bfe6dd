package city

import (
	"embed"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/procedures"
)

// File is a district file. A Quiet district gets no random arrivals: it only answers other districts, or has a workload
// of its own.
type File struct {
	Name  string
	Text  []byte
	Quiet bool

	played []organisation.Procedure // those for which people apply in a member, whose file names none
	role   string                   // the indicator of the habit, or the name of the disruption, that the district is made for
	// setUp, if set, schedules a workload in place of random arrivals. As a function, it keeps the code of habits and
	// disruptions out of programs that do not ask for them.
	setUp func(*district)
}

// SampleDistricts returns n wards: the shipped ones, then numbered copies of them. The shipped ones consult each
// other, so all of them are always included; those beyond n are Quiet. The city's offices come last.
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

// World returns the file of a procedure from world/, or else from the shipped catalogue. [ScenarioDistrict],
// [HabitDistricts], [DisruptedDistricts] and [DemoDistricts] need it as Config.Procedures.
func World(name string) ([]byte, error) {
	if text, err := world.ReadFile("world/" + name + ".yaml"); err == nil {
		return text, nil
	}
	return procedures.Load(name)
}

// ScenarioDistrict returns the district in which every scenario is feasible.
func ScenarioDistrict() File { return worldFile("thanh-pho-mo-phong") }

func worldFile(district string) File {
	text, err := World(district)
	if err != nil {
		panic(err) // the file is embedded
	}
	return File{Name: district + ".yaml", Text: text}
}

// worldCopy returns a numbered copy of a district of world/, with a workload of its own.
func worldCopy(original string, n int, role string, schedule func(*workload)) File {
	text, name := numberedCopy(worldFile(original).Text, original, strconv.Itoa(n))
	return File{Name: name + ".yaml", Text: text, Quiet: true, role: role, setUp: func(d *district) {
		schedule(&workload{site{d, d.city.models[d.file.Procedures[0].Name]}, d.city, Start})
	}}
}

// numberedCopy appends a number to the name and title in a district file. It returns the new file and name.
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
