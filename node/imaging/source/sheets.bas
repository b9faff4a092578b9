' Converts a workbook to PDF so that each cell shows its content and each sheet is one page wide.
' Lengths are in 1/100 mm. In this Basic, And and Or have the same precedence and evaluate both sides.
Option Explicit

Const MaxCells = 2000  ' cells that are measured one by one, which is slow
Const MaxBreaks = 50   ' page breaks of a sheet that are examined
Const Narrowest = 200  ' a column or row that is smaller hides its content on purpose
Const MaxGutter = 800  ' a blank column at the left edge of a template
Const Padding = 100    ' between a cell's text and its borders, in total
Const MaxWidening = 1500
Const Point = 35.28
Const MinWrapped = 5000 ' the width of a long text that the author has not wrapped
Const MaxStacked = 25 ' letters, one above the other
Const MaxWord = 20 ' letters
Const AnyContent = 23 ' CellFlags: values, dates, strings and formulas
Const White = 16777215
Const NearlyBlack = 96 ' as in package threshold
Const Margin = 1000
Const FaxWidth = 21600
Const MaxPaper = 30000 ' the shorter side; larger paper is replaced by A4

Dim book, scratch, probe, listing, screen, cellsLeft As Long, drawnSheets As Long
Dim isSplit As Boolean, isSampled As Boolean ' a sheet is wider than a page; not all cells are listed
Dim font, fontKey As String
Dim characters As Double, points As Double, reach As Long, hidesZeros As Boolean ' of the current sheet
Dim needsGrid As Boolean ' it has a list with wrapped cells and without borders
Dim tall(), tallCount As Long ' the addresses of its texts that span several rows
Dim crossings() As Long ' by column: the number of its texts that a page break before it would cut

Function Named(key As String, value)
	Dim p As New com.sun.star.beans.PropertyValue
	p.Name = key : p.Value = value
	Named = p
End Function

Function Larger(a, b)
	Larger = IIf(a > b, a, b)
End Function

Function Smaller(a, b)
	Smaller = IIf(a < b, a, b)
End Function

Function UsedArea(sheet)
	Dim cursor
	cursor = sheet.createCursor()
	cursor.gotoEndOfUsedArea(True)
	UsedArea = cursor
End Function

Function CountCells(range) As Long
	CountCells = range.computeFunction(com.sun.star.sheet.GeneralFunction.COUNT)
End Function

' Convert writes document.pdf: the text of each printed cell on a line, a NUL, and then the PDF.
' The line before the NUL has "all" if all cells are listed, and "split" if a sheet is wider than a page.
' A line that begins with a form feed names a sheet with
' cells outside its print area, one with two has an entry of ListNextEntry, and one with three
' stands for a chart without its plot, or has an entry of ChooseSheets.
' smallest is the smallest legible type size in points.
' states is a result of sheetStates.
Sub Convert(smallest As String, states As String)
	On Error GoTo Failed
	Dim folder As String, files, stream, sheet, choice
	folder = ConvertToURL(Environ("HOME"))
	' Both modes are "never".
	book = StarDesktop.loadComponentFromURL(folder & "/document", "_blank", 0, _
		Array(Named("Hidden", True), Named("MacroExecutionMode", 0), Named("UpdateDocMode", 0)))
	screen = createUnoService("com.sun.star.awt.Toolkit").createScreenCompatibleDevice(1, 1)
	files = createUnoService("com.sun.star.ucb.SimpleFileAccess")
	stream = files.openFileWrite(folder & "/unfinished")
	listing = createUnoService("com.sun.star.io.TextOutputStream")
	listing.setOutputStream(stream)
	cellsLeft = MaxCells
	For Each sheet In book.Sheets ' LibreOffice uncovers the active sheet, which is the first by default
		If sheet.IsScenario Then states = Left(states, sheet.RangeAddress.Sheet) & "v" & Mid(states, sheet.RangeAddress.Sheet + 1)
		If Mid(states, sheet.RangeAddress.Sheet + 1, 1) = "h" And sheet.IsVisible Then sheet.IsVisible = False
	Next
	choice = createUnoService("com.sun.star.io.TextInputStream")
	choice.setInputStream(files.openFileRead(folder & "/profile/sheets"))
	ChooseSheets(choice.readLine())
	AdaptColours()
	RuleTables()
	For Each sheet In book.Sheets
		If sheet.IsVisible Then
			hidesZeros = Mid(states, sheet.RangeAddress.Sheet + 1, 1) = "z"
			PrepareSheet(sheet, Val(smallest))
		ElseIf UBound(sheet.PrintAreas) >= 0 Then
			sheet.setPrintAreas(Array()) ' or else it is printed
		End If
	Next
	listing.writeString(IIf(isSampled Or cellsLeft = 0, "", "all ") & IIf(isSplit, "split ", "") & Chr(0))
	book.storeToURL("private:stream", Array(Named("FilterName", "calc_pdf_Export"), Named("OutputStream", stream)))
	stream.closeOutput()
	files.move(folder & "/unfinished", folder & "/document.pdf")
Failed:
	On Error Resume Next
	book.close(True)
	scratch.close(True)
	StarDesktop.terminate()
End Sub

Sub PrepareSheet(sheet, smallest As Double)
	Dim areas, area, range, cells, cell, shape, style, least As Double, bounded As Boolean
	Dim width As Long, height As Long, printed As Long, limit As Long, last As Long, count As Long
	RestoreValues(sheet)
	areas = sheet.PrintAreas
	bounded = UBound(areas) >= 0
	If Not bounded Then HideSpareRows(sheet) : CompleteLastRow(sheet) : areas = Array(UsedArea(sheet).RangeAddress) : NarrowBlankEdges(sheet)
	style = book.StyleFamilies.getByName("PageStyles").getByName(sheet.PageStyle)
	style.HeaderIsDynamicHeight = True : style.FooterIsDynamicHeight = True ' Excel does not clip them to the margins
	If drawnSheets > 1 And CountCells(UsedArea(sheet)) > 0 Then ShowName(sheet, style)
	characters = 0 : points = 0 : tallCount = 0 : needsGrid = False
	ReDim crossings(sheet.Columns.Count - 1) As Long
	ReDim tall(MaxCells + sheet.DrawPage.Count)
	For Each shape In sheet.DrawPage
		OmitHidden(shape) : NarrowTickBox(shape)
		If shape.ShapeType = "com.sun.star.drawing.OLE2Shape" And shape.Visible Then PrepareChart(sheet, shape)
	Next
	For Each area In areas
		If area.EndColumn = sheet.Columns.Count - 1 Then area.EndColumn = Larger(area.StartColumn, Smaller(area.EndColumn, UsedArea(sheet).RangeAddress.EndColumn)) ' whole rows
		range = sheet.getCellRangeByPosition(area.StartColumn, area.StartRow, area.EndColumn, area.EndRow)
		reach = 0
		last = area.EndRow
		count = CountCells(range) : printed = printed + count
		If count > cellsLeft Then ' measure only the headings of a long list
			isSampled = True
			last = area.StartRow + Int((area.EndRow - area.StartRow) * cellsLeft / count / 8)
			WrapAll(sheet.getCellRangeByPosition(area.StartColumn, last, area.EndColumn, area.EndRow))
		End If
		cells = sheet.getCellRangeByPosition(area.StartColumn, area.StartRow, area.EndColumn, last).queryVisibleCells().Cells.createEnumeration()
		limit = IIf(bounded, 0, style.Width - style.LeftMargin - style.RightMargin)
		Do While cells.hasMoreElements() And cellsLeft > 0
			cellsLeft = cellsLeft - 1
			PrepareCell(sheet, cells.nextElement(), range, limit)
		Loop
		If Not bounded Then
			For Each shape In sheet.DrawPage
				If shape.Visible Then reach = Larger(reach, shape.Position.X + shape.Size.Width) : height = Larger(height, shape.Position.Y + shape.Size.Height)
			Next
		End If
		width = Larger(width, Larger(range.Size.Width, reach)) : height = Larger(height, range.Size.Height)
	Next
	If printed < CountCells(UsedArea(sheet)) And bounded Then
		If HasValuesOutside(sheet, areas) Then listing.writeString(Chr(12) & sheet.Name & Chr(10))
	End If
	If bounded And UBound(areas) = 0 Then ListNextEntry(sheet, areas(0))
	If needsGrid Then style.PrintGrid = True
	If characters = 0 Then characters = 1 : points = 10
	least = LeastScale(style, smallest / (points / characters))
	If HasManualBreak(sheet.ColumnPageBreaks) Then
		isSplit = True
		If Not bounded Then FitSections(sheet, style, width, least)
	Else
		FitWidth(sheet, style, width, least)
		If UBound(areas) = 0 And Not HasManualBreak(sheet.RowPageBreaks) And Not SharesStyle(sheet) Then FitHeight(style, width, height, least)
	End If
	If style.ScaleToPages > 0 Or style.ScaleToPagesY > 0 Then Exit Sub
	If Not bounded Then RepeatFrozenRows(sheet, style)
	If tallCount > 0 Then MoveBreaks(sheet)
	If Not bounded Then HideSparePages(sheet)
End Sub

' WrapAll wraps the texts in range, and shrinks the numbers that do not fit.
Sub WrapAll(range)
	Dim visible, part
	visible = range.queryVisibleCells()
	visible.ShrinkToFit = True
	For Each part In Array(visible.queryContentCells(com.sun.star.sheet.CellFlags.STRING), visible.queryFormulaCells(com.sun.star.sheet.FormulaResult.STRING))
		If part.Count > 0 Then part.setPropertyValues(Array("IsTextWrapped", "ShrinkToFit"), Array(True, False))
	Next
	For Each part In visible
		part.Rows.OptimalHeight = True
	Next
End Sub

' TextWidth returns the width of the longest line of content in the font of cell, which has the given size.
Function TextWidth(cell, size As Single, content As String) As Long
	Const Pixels = 200
	Dim d As New com.sun.star.awt.FontDescriptor, part, widest As Long
	d.Name = cell.CharFontName : d.Weight = cell.CharWeight : d.Height = Pixels
	d.CharSet = cell.CharFontCharSet
	If fontKey <> d.Name & d.Weight Then fontKey = d.Name & d.Weight : font = screen.getFont(d)
	For Each part In Split(content, Chr(10))
		widest = Larger(widest, font.getStringWidth(part))
	Next
	TextWidth = widest / Pixels * size * Point + Padding + cell.ParaIndent
End Function

' PrepareCell records the text of a cell and makes room for it. Text may run over empty cells as far
' as the end of area or the position limit.
Sub PrepareCell(sheet, cell, area, limit As Long)
	Dim content As String, size As Single, box, at, shownAs As Long, lines As Long, need As Long, room As Long, isNumber As Boolean, rounded As Boolean
	shownAs = cell.NumberFormat
	content = cell.String
	If cell.NumberFormat <> shownAs Then cell.NumberFormat = shownAs ' see KeepStandardFormat
	If hidesZeros Then HideZero(cell)
	If (hidesZeros And cell.Value = 0) Or content = "0" Or content = "1" Then content = cell.String ' TRUE is 1 until it is calculated
	If Trim(content) = "" Or cell.CellProtection.IsPrintHidden Then Exit Sub
	at = cell.CellAddress
	box = sheet.createCursorByRange(cell)
	box.collapseToMergedArea()
	If box.RangeAddress.StartColumn <> at.Column Or box.RangeAddress.StartRow <> at.Row Then Exit Sub
	size = cell.CharHeight
	If box.Size.Height < Smaller(Narrowest, size * Point / 2) Or IsInstruction(sheet, cell, box) Then
		Hide(cell)
		Exit Sub
	End If
	If box.RangeAddress.EndRow > at.Row Then tall(tallCount) = box.RangeAddress : tallCount = tallCount + 1
	characters = characters + Len(content) : points = points + Len(content) * size
	isNumber = cell.Type = com.sun.star.table.CellContentType.VALUE
	If cell.Type = com.sun.star.table.CellContentType.FORMULA Then isNumber = cell.FormulaResultType2 <> com.sun.star.sheet.FormulaResult.STRING
	' The standard format shows as many decimals as fit.
	rounded = isNumber And cell.NumberFormat Mod 10000 = 0 And cell.Value <> Fix(cell.Value)
	If isNumber And cell.Type = com.sun.star.table.CellContentType.FORMULA Then KeepStandardFormat(cell)
	If rounded Then content = Left(content, Len(CStr(Fix(cell.Value))) + 3)
	If Not isNumber And IsNumeric(Left(content, 1)) Then KeepApart(sheet, cell)
	need = TextWidth(cell, size, content)
	room = box.Size.Width
	If cell.Orientation = com.sun.star.table.CellOrientation.STACKED And Len(content) <= MaxStacked Then
		lines = Len(content)
	ElseIf cell.RotateAngle <> 0 And Not cell.IsTextWrapped And Not cell.ShrinkToFit Then
		need = need * Abs(Sin(cell.RotateAngle * Pi / 18000)) + 1.35 * size * Point * Abs(Cos(cell.RotateAngle * Pi / 18000))
		If need > box.Size.Height Then Heighten(box, Smaller(need - box.Size.Height, MinWrapped))
	ElseIf cell.RotateAngle <> 0 Or cell.Orientation <> 0 Or cell.ShrinkToFit Then
		' There is no simple measure.
	ElseIf isNumber Then
		If room < Narrowest Then Exit Sub
		If Len(content) > MaxWord Then need = 1.04 * need ' in a long date, the rounding of each letter adds up
		If need > room Then Widen(box, need - room)
	ElseIf cell.IsTextWrapped Then
		If room < Narrowest Then Exit Sub
		If need > room And Len(content) <= 3 * MaxWord Then KeepWordsWhole(cell, box, size, content)
		If need > room And cell.HoriJustify = com.sun.star.table.CellHoriJustify.CENTER Then BreakAtGaps(cell)
		If need > room Or InStr(content, Chr(10)) > 0 Then Wrap(cell, box)
	Else
		If need > room Then
			If Not MakeRoom(sheet, cell, box, need, area, limit) Then Exit Sub
		End If
		lines = UBound(Split(content, Chr(10))) + 1
	End If
	lines = Larger(lines, 1)
	If box.Size.Height < (1.35 * lines - 0.35) * size * Point Then Heighten(box, (1.35 * lines - 0.15) * size * Point - box.Size.Height)
	CountCrossings(box)
	If Not rounded Then ListText(Letters(cell, content))
End Sub

' KeepWordsWhole widens a wrapped cell whose longest word nearly fits. Its last letter or digit would wrap.
Sub KeepWordsWhole(cell, box, size As Single, content As String)
	Dim need As Long, room As Long
	need = TextWidth(cell, size, Replace(content, " ", Chr(10))) : room = box.Size.Width
	If need > room And need < 1.2 * room And need < MinWrapped Then Widen(box, need - room)
End Sub

' ListText writes a cell's text to the listing.
Sub ListText(content As String)
	listing.writeString(Replace(Replace(content, Chr(0), ""), Chr(12), "") & Chr(10))
End Sub

' KeepStandardFormat stops a calculated whole number from being drawn in the format of an operand,
' which makes 1179 into 117900%. The values 0 and 1 may be truth values.
Sub KeepStandardFormat(cell)
	Const WholeNumber = 1 ' the offset of the format "0" from its locale's standard format
	If cell.NumberFormat Mod 10000 <> 0 Or cell.Value = 0 Or cell.Value = 1 Then Exit Sub
	If cell.Value = Fix(cell.Value) Then cell.NumberFormat = cell.NumberFormat + WholeNumber
End Sub

' KeepApart indents a text that begins with a digit if only the grid, which is not printed, separates
' it from a number. Otherwise 3 and "2 mg" would read "32 mg".
Sub KeepApart(sheet, cell)
	Const Gap = 250
	Dim before
	If cell.CellAddress.Column = 0 Or cell.HoriJustify > com.sun.star.table.CellHoriJustify.LEFT Or cell.ParaIndent > 0 Then Exit Sub
	before = sheet.getCellByPosition(cell.CellAddress.Column - 1, cell.CellAddress.Row)
	If Not IsNumeric(Right(before.String, 1)) Or before.RightBorder.OuterLineWidth + cell.LeftBorder.OuterLineWidth > 0 Then Exit Sub
	cell.HoriJustify = com.sun.star.table.CellHoriJustify.LEFT : cell.ParaIndent = Gap
End Sub

' IsInstruction reports whether a cell has white prose that is confined to the blank gutter, where
' Microsoft's templates hide instructions for screen readers.
Function IsInstruction(sheet, cell, box) As Boolean
	If cell.CellAddress.Column > 0 Or box.Size.Width > MaxGutter Then Exit Function
	If cell.CharColor <> RGB(255, 255, 255) Or Not cell.IsCellBackgroundTransparent Or InStr(cell.String, " ") = 0 Then Exit Function
	IsInstruction = cell.IsTextWrapped Or sheet.getCellByPosition(1, cell.CellAddress.Row).String <> ""
End Function

' MakeRoom lets a single line that is wider than its cell run over empty cells, or else widens or
' wraps the cell. It returns False if the cell is hidden.
Function MakeRoom(sheet, cell, box, need As Long, area, limit As Long) As Boolean
	Dim before, after, lack As Long, centred As Boolean, toLeft As Boolean
	before = box : after = box
	centred = cell.HoriJustify = com.sun.star.table.CellHoriJustify.CENTER
	toLeft = cell.HoriJustify = com.sun.star.table.CellHoriJustify.RIGHT
	If Not cell.IsMerged Then
		If centred Or toLeft Then before = Spill(sheet, cell, -1, need, area, limit)
		If Not toLeft Then after = Spill(sheet, cell, 1, need, area, limit)
	End If
	If centred Then
		lack = need + box.Size.Width - 2 * Smaller(before.Size.Width, after.Size.Width)
	Else
		lack = need - Larger(before.Size.Width, after.Size.Width)
	End If
	MakeRoom = Larger(before.Size.Width, after.Size.Width) >= Narrowest
	If Not MakeRoom Then Exit Function
	If (lack > MaxWidening And InStr(Trim(cell.String), " ") > 0) Or lack > 4 * MaxWidening Then
		If Not centred And Not cell.IsMerged Then box = IIf(toLeft, before, after)
		If Not toLeft And Not cell.IsMerged And box.Columns.Count > 1 Then box.merge(True)
		If Not cell.IsMerged Then box = cell
		If need > 3 * box.Size.Width And box.Size.Width < MinWrapped Then Widen(box, Smaller(need / 3, MinWrapped) - box.Size.Width)
		Wrap(cell, box)
		Exit Function
	End If
	If lack > 0 Then Widen(box, lack)
	CountCrossings(before) : CountCrossings(after)
	If Not toLeft And limit > 0 Then reach = Larger(reach, cell.Position.X + IIf(centred, (need + box.Size.Width) / 2, need))
End Function

' Spill returns cell with the empty cells beside it, in the given direction, that a text of the width
' need can run over.
Function Spill(sheet, cell, direction As Integer, need As Long, area, limit As Long)
	Dim at, bounds, column As Long, other, box
	at = cell.CellAddress : bounds = area.RangeAddress
	box = cell
	column = at.Column + direction
	Do While box.Size.Width < need And column >= bounds.StartColumn And column < sheet.Columns.Count
		other = sheet.getCellByPosition(column, at.Row)
		If column > bounds.EndColumn And other.Position.X >= limit Then Exit Do
		If sheet.Columns(Larger(column, column - direction)).IsManualPageBreak Then Exit Do
		If other.Type <> com.sun.star.table.CellContentType.EMPTY Then Exit Do
		other = sheet.createCursorByRange(other)
		other.collapseToMergedArea()
		If other.Columns.Count * other.Rows.Count > 1 Then Exit Do
		box = sheet.getCellRangeByPosition(Smaller(column, at.Column), at.Row, Larger(column, at.Column), at.Row)
		column = column + direction
	Loop
	Spill = box
End Function

' Wrap wraps the text of cell, and makes its box high enough.
Sub Wrap(cell, box)
	Dim names, lack As Long
	If Not cell.IsTextWrapped Then cell.IsTextWrapped = True
	If cell.Type = com.sun.star.table.CellContentType.TEXT And cell.TextFields.Count = 1 Then ' LibreOffice never wraps a hyperlink
		If cell.TextFields.getByIndex(0).getPresentation(False) = cell.String Then cell.setString(cell.getString())
	End If
	If IsEmpty(probe) Then ' a second workbook is slow to open
		scratch = StarDesktop.loadComponentFromURL("private:factory/scalc", "_blank", 0, Array(Named("Hidden", True)))
		probe = scratch.Sheets(0).getCellByPosition(0, 0)
		probe.IsTextWrapped = True
	End If
	names = Array("CharFontName", "CharHeight", "CharWeight")
	probe.setPropertyValues(names, cell.getPropertyValues(names))
	If cell.Type = com.sun.star.table.CellContentType.TEXT And HasRichText(cell) Then probe.CharHeight = TypeSize(cell)
	probe.Columns(0).Width = Larger(Narrowest, box.Size.Width - cell.ParaIndent - Padding / 2)
	probe.String = cell.String
	probe.Rows(0).OptimalHeight = True
	lack = probe.Size.Height - box.Size.Height
	If lack > Padding Then Heighten(box, lack)
	If Not needsGrid And Not cell.IsMerged And probe.Size.Height > 2 * cell.CharHeight * Point Then needsGrid = IsInBareList(cell)
End Sub

' TypeSize returns the mean of the largest type size in each paragraph of a cell.
Function TypeSize(cell) As Single
	Dim paragraph, portion, largest As Single, total As Single, count As Long
	For Each paragraph In cell.Text
		largest = 0
		For Each portion In paragraph
			largest = Larger(largest, portion.CharHeight)
		Next
		total = total + largest : count = count + 1
	Next
	TypeSize = Larger(cell.CharHeight, total / Larger(count, 1))
End Function

' IsInBareList reports whether cell is in a block of filled cells, and has no border to show which lines
' belong to its row.
Function IsInBareList(cell) As Boolean
	Dim x As Long, y As Long, block, other
	x = cell.CellAddress.Column : y = cell.CellAddress.Row
	block = cell.Spreadsheet.getCellRangeByPosition(Larger(x - 1, 0), Larger(y - 1, 0), Larger(x, 1), y + 1)
	If CountCells(block) < 6 Then Exit Function
	For Each other In block.CellFormatRanges
		If other.TopBorder.OuterLineWidth + other.BottomBorder.OuterLineWidth > 0 Then Exit Function
	Next
	IsInBareList = True
End Function

Sub Hide(cells)
	Dim protection As New com.sun.star.util.CellProtection
	protection.IsPrintHidden = True : cells.CellProtection = protection
End Sub

Sub Widen(box, amount As Long)
	Dim column
	column = box.Columns(0)
	column.Width = column.Width + amount
End Sub

Sub Heighten(box, amount As Long)
	Dim row
	row = box.Rows(0)
	row.Height = row.Height + amount
End Sub
