package wire

import "github.com/faxmesh/faxmesh/clientlib/fax"

// AskTrunkLessons lists the lessons about SIP trunks that are in force.
var AskTrunkLessons = list[Done]("trunk-lessons", func(a *TrunkLessonList) *[]fax.TrunkLesson { return &a.Lessons }, administrators)

// TrunkLessonList is one batch of lessons.
type TrunkLessonList struct {
	Lessons []fax.TrunkLesson `msgpack:"i"`
}

// Check implements Message.
func (l *TrunkLessonList) Check() error {
	const maxField = 2048 // holds a SIP URI with the longest user name, escaped
	var f validator
	for _, lesson := range l.Lessons {
		for _, field := range []string{lesson.Trunk, lesson.Site, lesson.Topic, lesson.Subject, lesson.Value} {
			f.text("the text", field, maxField)
		}
	}
	return f.err
}
