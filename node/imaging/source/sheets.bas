' Converts a workbook to PDF so that each cell shows its content and each sheet is one page wide.
' Lengths are in 1/100 mm.
Option Explicit

Const MaxCells = 2000  ' cells that are measured one by one, which is slow
Const MaxBreaks = 50   ' page breaks of a sheet that are examined
Const Narrowest = 200  ' a column or row that is smaller hides its content on purpose
Const MaxGutter = 800  ' a blank column at the left edge of a template
Const Padding = 100    ' between a cell's text and its borders, in total
Const MaxWidening = 1500
Const Margin = 1000
Const FaxWidth = 21600
Const MaxPaper = 30000 ' the shorter side; larger paper is replaced by A4

Dim book, probe, listing, screen, cellsLeft As Long
Dim isSplit As Boolean, isSampled As Boolean ' a sheet is wider than a page; not all cells are listed
Dim font, fontKey As String
Dim characters As Double, points As Double, reach As Long ' of the current sheet
Dim tall(), tallCount As Long ' the addresses of its texts that span several rows

Function Named(key As String, value)
	Dim p As New com.sun.star.beans.PropertyValue
	p.Name = key : p.Value = value
	Named = p
End Function

Function Larger(a, b)
	Larger = IIf(a > b, a, b)
End Function

' Convert writes document.pdf: the text of each printed cell on a line, a NUL, and then the PDF.
' A form feed precedes the NUL if all cells are listed and a sheet is wider than a page.
' smallest is the smallest legible type size in points.
Sub Convert(smallest As String)
	On Error GoTo Failed
	Dim folder As String, files, stream, sheet, scratch
	folder = ConvertToURL(Environ("HOME"))
	' Both modes are "never".
	book = StarDesktop.loadComponentFromURL(folder & "/document", "_blank", 0, _
		Array(Named("Hidden", True), Named("MacroExecutionMode", 0), Named("UpdateDocMode", 0)))
	scratch = StarDesktop.loadComponentFromURL("private:factory/scalc", "_blank", 0, Array(Named("Hidden", True)))
	probe = scratch.Sheets(0).getCellByPosition(0, 0)
	probe.IsTextWrapped = True
	screen = createUnoService("com.sun.star.awt.Toolkit").createScreenCompatibleDevice(1, 1)
	files = createUnoService("com.sun.star.ucb.SimpleFileAccess")
	stream = files.openFileWrite(folder & "/unfinished")
	listing = createUnoService("com.sun.star.io.TextOutputStream")
	listing.setOutputStream(stream)
	cellsLeft = MaxCells
	For Each sheet In book.Sheets
		If sheet.IsVisible Then
			PrepareSheet(sheet, Val(smallest))
		ElseIf UBound(sheet.PrintAreas) >= 0 Then
			sheet.setPrintAreas(Array()) ' or else it is printed
		End If
	Next
	If isSplit And Not isSampled And cellsLeft > 0 Then listing.writeString(Chr(12))
	listing.writeString(Chr(0))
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
	Dim areas, area, range, cursor, cells, cell, shape, style, bounded As Boolean
	Dim width As Long, limit As Long, last As Long, count As Long
	areas = sheet.PrintAreas
	bounded = UBound(areas) >= 0
	If Not bounded Then
		cursor = sheet.createCursor()
		cursor.gotoEndOfUsedArea(True)
		areas = Array(cursor.RangeAddress)
	End If
	style = book.StyleFamilies.getByName("PageStyles").getByName(sheet.PageStyle)
	style.HeaderIsDynamicHeight = True : style.FooterIsDynamicHeight = True ' Excel does not clip them to the margins
	characters = 0 : points = 0 : tallCount = 0
	ReDim tall(MaxCells)
	For Each area In areas
		range = sheet.getCellRangeByPosition(area.StartColumn, area.StartRow, area.EndColumn, area.EndRow)
		LightenFills(range)
		reach = 0
		last = area.EndRow
		count = range.computeFunction(com.sun.star.sheet.GeneralFunction.COUNT)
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
				If shape.Visible Then reach = Larger(reach, shape.Position.X + shape.Size.Width)
			Next
		End If
		width = Larger(width, Larger(range.Size.Width, reach))
	Next
	If characters = 0 Then characters = 1 : points = 10
	If HasColumnBreak(sheet) Then isSplit = True Else FitPage(style, width, smallest / (points / characters))
	If tallCount > 0 And style.ScaleToPages = 0 And style.ScaleToPagesY = 0 Then MoveBreaks(sheet)
End Sub

' MoveBreaks moves each automatic page break that would cut a merged cell to the top of that cell, if
' the page stays half full.
Sub MoveBreaks(sheet)
	Dim entry, page, box, i As Long, k As Long, row As Long, middle As Long
	Do While i < book.getRendererCount(sheet, Array()) - 1 And i < MaxBreaks ' RowPageBreaks may assume another scale
		For Each entry In book.getRenderer(i, sheet, Array())
			If entry.Name = "SourceRange" Then page = entry.Value
		Next
		If IsEmpty(page) Then Exit Sub
		row = page.EndRow + 1
		middle = (sheet.getCellByPosition(0, page.StartRow).Position.Y + sheet.getCellByPosition(0, page.EndRow).Position.Y) / 2
		For k = 0 To tallCount - 1
			box = tall(k)
			If box.StartRow < row And row <= box.EndRow Then
				If sheet.getCellByPosition(0, box.StartRow).Position.Y > middle And Not sheet.Rows(row).IsManualPageBreak Then row = box.StartRow
			End If
		Next
		If row <= page.EndRow Then sheet.Rows(row).IsStartOfNewPage = True
		i = i + 1
	Loop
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

Function HasColumnBreak(sheet) As Boolean
	Dim entry
	For Each entry In sheet.ColumnPageBreaks
		If entry.ManualBreak Then HasColumnBreak = True
	Next
End Function

' FitPage scales a sheet of the given width to one page, but not below the factor least.
Sub FitPage(style, width As Long, least As Double)
	Dim sides As Long, size, fitted As Boolean
	If style.Width > MaxPaper And style.Height > MaxPaper Then style.Width = 21000 : style.Height = 29700 : style.IsLandscape = False
	least = least * Larger(1, -Larger(-style.Width, -style.Height) / FaxWidth) ' larger paper is reduced again
	If least > 0.9 Then least = 0.9
	fitted = style.ScaleToPagesX > 0 Or style.ScaleToPages > 0
	If fitted And style.Width - style.LeftMargin - style.RightMargin >= width * least Then Exit Sub
	If Not fitted And style.PageScale > 0 And style.PageScale < 100 Then ' the author's own reduction
		If style.Width - style.LeftMargin - style.RightMargin >= width * style.PageScale / 99 Then Exit Sub
	End If
	If style.Width - style.LeftMargin - style.RightMargin < width * 0.9 Then
		If style.LeftMargin > Margin Then style.LeftMargin = Margin
		If style.RightMargin > Margin Then style.RightMargin = Margin
	ElseIf style.PageScale > 100 And style.Width - style.LeftMargin - style.RightMargin >= width * style.PageScale / 99 Then
		Exit Sub
	End If
	sides = style.LeftMargin + style.RightMargin
	If style.Width < style.Height And style.Width - sides < width * least Then
		size = style.Size
		size.Width = style.Height : size.Height = style.Width
		style.IsLandscape = True
		style.Size = size
	End If
	If style.Width - sides < width * least Then
		style.PageScale = Int(least * 100) : isSplit = True
		style.PrintHeaders = True ' row numbers connect the parts
	ElseIf Not fitted Then
		style.ScaleToPagesX = 1
	End If
End Sub

' TextWidth returns the width of text in the font of cell, which has the given size.
Function TextWidth(cell, size As Single, content As String) As Long
	Const Pixels = 200
	Dim d As New com.sun.star.awt.FontDescriptor
	d.Name = cell.CharFontName : d.Weight = cell.CharWeight : d.Height = Pixels
	If fontKey <> d.Name & d.Weight Then fontKey = d.Name & d.Weight : font = screen.getFont(d)
	TextWidth = font.getStringWidth(content) / Pixels * size * 2540 / 72 + Padding + cell.ParaIndent
End Function

' PrepareCell records the text of a cell and makes room for it. Text may run over empty cells as far
' as the end of area or the position limit.
Sub PrepareCell(sheet, cell, area, limit As Long)
	Dim content As String, size As Single, box, at, protection, need As Long, room As Long, isNumber As Boolean, rounded As Boolean
	content = cell.String
	If Trim(content) = "" Or cell.CellProtection.IsPrintHidden Then Exit Sub
	at = cell.CellAddress
	box = sheet.createCursorByRange(cell)
	box.collapseToMergedArea()
	If box.RangeAddress.StartColumn <> at.Column Or box.RangeAddress.StartRow <> at.Row Or box.Size.Height < Narrowest Then Exit Sub
	If IsInstruction(sheet, cell, box) Then
		protection = cell.CellProtection : protection.IsPrintHidden = True : cell.CellProtection = protection
		Exit Sub
	End If
	If Not cell.IsCellBackgroundTransparent Then KeepContrast(cell)
	If box.RangeAddress.EndRow > at.Row Then tall(tallCount) = box.RangeAddress : tallCount = tallCount + 1
	size = cell.CharHeight
	characters = characters + Len(content) : points = points + Len(content) * size
	isNumber = cell.Type = com.sun.star.table.CellContentType.VALUE
	If cell.Type = com.sun.star.table.CellContentType.FORMULA Then isNumber = cell.FormulaResultType2 <> com.sun.star.sheet.FormulaResult.STRING
	' The standard format shows as many decimals as fit.
	rounded = isNumber And cell.NumberFormat Mod 10000 = 0 And cell.Value <> Fix(cell.Value)
	If rounded Then content = Left(content, Len(CStr(Fix(cell.Value))) + 3)
	need = TextWidth(cell, size, content)
	room = box.Size.Width
	If cell.RotateAngle <> 0 Or cell.Orientation <> 0 Or cell.ShrinkToFit Then
		' There is no simple measure.
	ElseIf isNumber Then
		If room < Narrowest Then Exit Sub
		If need > room Then Widen(box, need - room)
	ElseIf cell.IsTextWrapped Or InStr(content, Chr(10)) > 0 Then
		If room < Narrowest Then Exit Sub
		If need > room Or InStr(content, Chr(10)) > 0 Then Wrap(cell, box)
	ElseIf need > room Then
		If Not MakeRoom(sheet, cell, box, need, area, limit) Then Exit Sub
	End If
	If box.Size.Height < size * 2540 / 72 Then Heighten(box, size * 1.2 * 2540 / 72 - box.Size.Height)
	If Not rounded Then listing.writeString(Replace(content, Chr(0), "") & Chr(10))
End Sub

' IsInstruction reports whether a cell has white prose that is confined to the blank gutter, where
' Microsoft's templates hide instructions for screen readers.
Function IsInstruction(sheet, cell, box) As Boolean
	If cell.CellAddress.Column > 0 Or box.Size.Width > MaxGutter Then Exit Function
	If cell.CharColor <> RGB(255, 255, 255) Or Not cell.IsCellBackgroundTransparent Or InStr(cell.String, " ") = 0 Then Exit Function
	IsInstruction = cell.IsTextWrapped Or sheet.getCellByPosition(1, cell.CellAddress.Row).String <> ""
End Function

Function Luma(colour As Long) As Long
	Luma = 0.3 * Red(colour) + 0.59 * Green(colour) + 0.11 * Blue(colour)
End Function

' LightenFills tints the bright but deep fills behind black text, such as red, which a fax shows as black.
Sub LightenFills(range)
	Const MinChannel = 160, Wanted = 160, MaxFormats = 500
	Dim formats, part, fill As Long, share As Double
	formats = range.UniqueCellFormatRanges
	If formats.Count > MaxFormats Then Exit Sub
	For Each part In formats
		fill = part.CellBackColor ' -1 is none
		If fill > 0 And part.CharColor <= 0 Then
			If Luma(fill) < 128 And Larger(Red(fill), Larger(Green(fill), Blue(fill))) >= MinChannel And part.Cells.hasElements() Then
				share = (255 - Wanted) / (255 - Luma(fill))
				part.CellBackColor = RGB(255 - share * (255 - Red(fill)), 255 - share * (255 - Green(fill)), 255 - share * (255 - Blue(fill)))
			End If
		End If
	Next
End Sub

' KeepContrast makes text black or white if only its hue sets it off from the fill, such as green on
' red, or if it is white on a pale fill. Text in about the fill's own colour is hidden on purpose.
Sub KeepContrast(cell)
	Const MinLuma = 64, MinChannel = 128, MinWhite = 32 ' differences, of 255
	Const NearlyBlack = 96 ' as in package threshold
	Dim ink As Long, fill As Long
	ink = Larger(cell.CharColor, 0) : fill = cell.CellBackColor ' -1 is automatic
	If Abs(Luma(ink) - Luma(fill)) >= MinLuma And Larger(Luma(ink), Luma(fill)) > NearlyBlack Then Exit Sub
	If Larger(Abs(Red(ink) - Red(fill)), Larger(Abs(Green(ink) - Green(fill)), Abs(Blue(ink) - Blue(fill)))) < MinChannel Then
		If ink <> RGB(255, 255, 255) Or Luma(fill) > 255 - MinWhite Then Exit Sub
	End If
	If cell.ConditionalFormat.Count > 0 Then Exit Sub ' it may have another fill
	cell.CharColor = IIf(Luma(fill) < 128, RGB(255, 255, 255), 0)
End Sub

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
		lack = need + box.Size.Width + 2 * Larger(-before.Size.Width, -after.Size.Width)
	Else
		lack = need - Larger(before.Size.Width, after.Size.Width)
	End If
	MakeRoom = Larger(before.Size.Width, after.Size.Width) >= Narrowest
	If Not MakeRoom Then Exit Function
	If (lack > MaxWidening And InStr(Trim(cell.String), " ") > 0) Or lack > 4 * MaxWidening Then
		If Not centred And Not cell.IsMerged Then box = IIf(toLeft, before, after)
		If Not toLeft And Not cell.IsMerged And box.Columns.Count > 1 Then box.merge(True)
		If Not cell.IsMerged Then box = cell
		cell.IsTextWrapped = True
		Wrap(cell, box)
		Exit Function
	End If
	If lack > 0 Then Widen(box, lack)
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
		If other.Type <> com.sun.star.table.CellContentType.EMPTY Then Exit Do
		other = sheet.createCursorByRange(other)
		other.collapseToMergedArea()
		If other.Columns.Count * other.Rows.Count > 1 Then Exit Do
		box = sheet.getCellRangeByPosition(-Larger(-column, -at.Column), at.Row, Larger(column, at.Column), at.Row)
		column = column + direction
	Loop
	Spill = box
End Function

' Wrap makes box high enough for the wrapped text of its cell.
Sub Wrap(cell, box)
	Dim names, lack As Long
	If cell.Type = com.sun.star.table.CellContentType.TEXT And cell.TextFields.Count = 1 Then ' LibreOffice never wraps a hyperlink
		If cell.TextFields.getByIndex(0).getPresentation(False) = cell.String Then cell.setString(cell.getString())
	End If
	names = Array("CharFontName", "CharHeight", "CharWeight")
	probe.setPropertyValues(names, cell.getPropertyValues(names))
	probe.Columns(0).Width = Larger(Narrowest, box.Size.Width - cell.ParaIndent - Padding / 2)
	probe.String = cell.String
	probe.Rows(0).OptimalHeight = True
	lack = probe.Size.Height - box.Size.Height
	If lack > Padding Then Heighten(box, lack)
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
