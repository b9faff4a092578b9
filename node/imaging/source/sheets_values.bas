' Makes cells and objects show the values that their author saw.

' RestoreValues corrects the cells of a sheet that LibreOffice or a fax would show differently.
Sub RestoreValues(sheet)
	Dim part, formatter
	formatter = createUnoService("com.sun.star.util.NumberFormatter")
	formatter.attachNumberFormatsSupplier(book)
	For Each part In UsedArea(sheet).UniqueCellFormatRanges
		If IsSymbolFont(part.CharFontName) Then
			ShowSigns(part)
		ElseIf part.NumberFormat Mod 10000 <> 0 Then
			If (book.NumberFormats.getByKey(part.NumberFormat).Type And com.sun.star.util.NumberFormat.TIME) <> 0 Then
				ShowDurations(part)
			Else
				ShowMinus(part, formatter)
			End If
		End If
	Next
End Sub

' SetFormat gives cells a number format, unless LibreOffice rejects its code.
Sub SetFormat(cells, code As String, locale)
	On Error Resume Next
	cells.NumberFormat = book.NumberFormats.addNewConverted(code, locale, locale) ' unlike addNew, it accepts a known code
End Sub

' ShowMinus adds a minus sign to a number format that marks negative numbers only by their colour.
Sub ShowMinus(cells, formatter)
	Const Sample = 1234
	Dim key As Long, own, shown As String, at As Long
	key = cells.NumberFormat
	If Not HasHue(formatter.queryColorForNumber(key, -Sample, 0)) Then Exit Sub
	shown = Trim(formatter.convertNumberToString(key, Sample))
	If InStr(shown, "1") = 0 Or shown <> Trim(formatter.convertNumberToString(key, -Sample)) Then Exit Sub
	own = book.NumberFormats.getByKey(key)
	at = InStr(own.FormatString, ";[")
	If at = 0 Or InStr(own.FormatString, "[<") + InStr(own.FormatString, "[>") + InStr(own.FormatString, "[=") > 0 Then Exit Sub
	at = InStr(at, own.FormatString, "]")
	SetFormat(cells, Left(own.FormatString, at) & "\-" & Mid(own.FormatString, at + 1), own.Locale)
End Sub

' HideZero blanks a cell with the number 0, which as a date is 30 December 1899. Excel still shows FALSE,
' and a zero for which the format has a section.
Sub HideZero(cell)
	Dim own, sections
	If cell.Type = com.sun.star.table.CellContentType.TEXT Or cell.Value <> 0 Or Not (cell.String Like "*[0-9]*") Then Exit Sub
	own = book.NumberFormats.getByKey(cell.NumberFormat)
	sections = Split(Replace(own.FormatString, ";@", ""), ";")
	If UBound(sections) > 1 Or InStr(sections(0), "@") > 0 Then Exit Sub
	SetFormat(cell, sections(0) & IIf(UBound(sections) = 0, ";-", ";") & sections(UBound(sections)) & ";;@", own.Locale)
End Sub

' ShowDurations gives times of less than a day the format of a duration, if that corrects them. LibreOffice
' truncates a time of day, so that the difference of 16:00 and 8:00 may be 7:59, and shows -1:30 as 22:30.
Sub ShowDurations(part)
	Const Minutes = 1440, MaxError = 0.0002 ' per day; in minutes
	Dim own, cell, at As Long, count As Long, value As Double, wrong As Boolean
	own = book.NumberFormats.getByKey(part.NumberFormat)
	at = InStr(own.FormatString, ":")
	If at < 2 Or at > 3 Or InStr(own.FormatString, "/") > 0 Or InStr(own.FormatString, ":MM") <> at Then Exit Sub
	For Each cell In part.Cells
		count = count + 1
		If count > MaxCells Then Exit Sub
		value = cell.Value * Minutes
		wrong = IIf(value < 0, book.NullDate.Year = 1904, Int(value + MaxError) > value)
		If wrong And Abs(value) + MaxError < Minutes Then SetFormat(cell, "[" & Left(own.FormatString, at - 1) & "]" & Mid(own.FormatString, at), own.Locale)
	Next
End Sub

' OmitHidden leaves out an invisible control, and a text box that has collapsed with its hidden rows or
' columns. LibreOffice would print their text.
Sub OmitHidden(shape)
	If shape.ShapeType = "com.sun.star.drawing.ControlShape" Then
		If Not shape.Control.PropertySetInfo.hasPropertyByName("EnableVisible") Then Exit Sub
		If Not shape.Control.EnableVisible Then shape.Control.Printable = False
	ElseIf shape.ShapeType = "com.sun.star.drawing.CustomShape" And Smaller(shape.Size.Width, shape.Size.Height) < Padding Then
		If shape.String <> "" Then shape.Visible = False : shape.Printable = False
	End If
End Sub

' NarrowTickBox narrows a tick box without a label. Its background would cover the label in the cell behind it.
Sub NarrowTickBox(shape)
	Const BoxWidth = 500
	Dim size
	If shape.ShapeType <> "com.sun.star.drawing.ControlShape" Then Exit Sub
	If shape.Control.ClassId <> com.sun.star.form.FormComponentType.CHECKBOX Then Exit Sub
	size = shape.Size
	If Trim(shape.Control.Label) = "" And size.Width > BoxWidth Then size.Width = BoxWidth : shape.Size = size
End Sub

' BreakAtGaps turns the long runs of spaces with which authors end the lines of a wrapped cell into line breaks.
' LibreOffice would centre each line together with its spaces.
Sub BreakAtGaps(cell)
	Const MinGap = 20, MaxLines = 10
	Dim cursor, content As String, at As Long, length As Long, k As Long
	If cell.Type <> com.sun.star.table.CellContentType.TEXT Then Exit Sub
	For k = 1 To MaxLines
		content = cell.getString()
		at = InStr(Len(content) - Len(LTrim(content)) + 1, content, Space(MinGap))
		If at = 0 Or cell.TextFields.Count > 0 Then Exit Sub
		length = Len(Mid(content, at)) - Len(LTrim(Mid(content, at)))
		cursor = cell.createTextCursor()
		cursor.gotoStart(False) : cursor.goRight(at - 1, False) : cursor.goRight(length, True)
		cursor.setString(IIf(at + length > Len(content), "", Chr(10)))
	Next
End Sub
