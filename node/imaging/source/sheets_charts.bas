' Adapts the charts of a workbook to black and white.

' PrepareChart adapts the colours of shape if it is a chart, keeps it on one page, and hides the cells
' that it covers.
Sub PrepareChart(sheet, shape)
	Const Slack = 50
	Dim chart, covered, x0 As Long, y0 As Long, x1 As Long, y1 As Long
	If UCase(shape.CLSID) <> "12DCAE26-281F-416F-A234-C3086127382E" Then Exit Sub
	chart = shape.Model
	If IsNull(chart) Then Exit Sub
	chart.lockControllers() : AdaptChart(chart) : chart.unlockControllers()
	If IsSqueezed(chart, shape) Then listing.writeString(String(3, Chr(12)) & Chr(10))
	x0 = IndexAt(sheet, shape.Position.X - Slack, False) : x1 = IndexAt(sheet, shape.Position.X + shape.Size.Width + Slack, False) - 2
	y0 = IndexAt(sheet, shape.Position.Y - Slack, True) : y1 = IndexAt(sheet, shape.Position.Y + shape.Size.Height + Slack, True) - 2
	If x1 < x0 Or y1 < y0 Then Exit Sub
	tall(tallCount) = sheet.getCellRangeByPosition(x0, Larger(y0 - 1, 0), x1, y1 + 1).RangeAddress : tallCount = tallCount + 1
	If chart.PageBackground.FillStyle = com.sun.star.drawing.FillStyle.SOLID And chart.PageBackground.FillTransparence = 0 And shape.LayerID = 0 Then
		covered = sheet.getCellRangeByPosition(x0, y0, x1, y1)
		' The flags select all but strings, which may run on. Beyond the used columns, the query returns the last of them.
		covered = covered.queryContentCells(19).queryIntersection(covered.RangeAddress)
		If covered.Count > 0 Then Hide(covered)
	End If
End Sub

' IsSqueezed reports whether a chart's legend leaves no room for its plot. Excel would shorten the legend.
Function IsSqueezed(chart, shape) As Boolean
	On Error GoTo Unknown
	IsSqueezed = chart.HasLegend And 10 * Larger(chart.Diagram.Size.Width, chart.Diagram.Size.Height) < Smaller(shape.Size.Width, shape.Size.Height)
Unknown:
End Function

' IndexAt returns the first row or column that begins at or after a position.
Function IndexAt(sheet, position As Long, isRow As Boolean) As Long
	Dim low As Long, high As Long, middle As Long, at As Long
	high = IIf(isRow, 65535, 1023)
	Do While low < high
		middle = (low + high) \ 2
		If isRow Then at = sheet.getCellByPosition(0, middle).Position.Y Else at = sheet.getCellByPosition(middle, 0).Position.X
		If at < position Then low = middle + 1 Else high = middle
	Loop
	IndexAt = low
End Function

' AdaptChart gives each series of a chart, or each slice of a pie, its own pattern or kind of line.
Sub AdaptChart(chart)
	On Error GoTo Unchanged ' not every kind of chart has these properties
	Dim axes, kind, series, index, i As Long, areas As Long, lines As Long, total As Long
	If patterns = 0 Then Exit Sub
	If chart.PageBackground.FillStyle > com.sun.star.drawing.FillStyle.SOLID Or Luma(chart.PageBackground.FillColor) < 128 Then WhitenChart(chart)
	If chart.Diagram.Dim3D Then chart.Diagram.Dim3D = False ' its lighting would change the greys
	For Each axes In chart.FirstDiagram.CoordinateSystems
		For Each kind In axes.ChartTypes
			total = UBound(kind.DataSeries) + 1
			If total > 2 And kind.ChartType = "com.sun.star.chart2.ColumnChartType" Then ' a narrow bar has no room for a pattern
				kind.GapwidthSequence = Array(60, 60)
				If kind.OverlapSequence(0) < 0 Then kind.OverlapSequence = Array(0, 0)
			End If
			For Each series In kind.DataSeries
				Select Case Mid(kind.ChartType, Len("com.sun.star.chart2.") + 1)
				Case "PieChartType"
					For i = 0 To Smaller(UBound(series.DataSequences(0).Values.Data), MaxSlices)
						If series.getDataPointByIndex(i).FillStyle <> com.sun.star.drawing.FillStyle.NONE Then PaintArea(series.getDataPointByIndex(i), i)
					Next
				Case "ColumnChartType", "AreaChartType"
					If total > 1 And series.FillStyle <> com.sun.star.drawing.FillStyle.NONE Then
						For Each index In series.AttributedDataPoints
							If series.getDataPointByIndex(index).Color = series.Color Then PaintArea(series.getDataPointByIndex(index), areas)
						Next
						PaintArea(series, areas) : areas = areas + 1
					End If
				Case "LineChartType", "ScatterChartType"
					If total > 1 Then MarkLine(series, lines) : lines = lines + 1
				End Select
			Next
		Next
	Next
Unchanged:
End Sub

' WhitenChart gives a chart with a dark or graded background black text on white.
Sub WhitenChart(chart)
	On Error Resume Next ' a pie has no axes
	Dim part, axes, kind, series, index, i As Long
	For Each part In Array(chart.PageBackground, chart.FirstDiagram.Wall)
		If part.FillStyle <> com.sun.star.drawing.FillStyle.NONE Then part.FillStyle = com.sun.star.drawing.FillStyle.SOLID : part.FillColor = White
	Next
	chart.FirstDiagram.Legend.CharColor = 0
	chart.FirstDiagram.Legend.FillStyle = com.sun.star.drawing.FillStyle.NONE
	BlackenTitle(chart)
	For Each axes In chart.FirstDiagram.CoordinateSystems
		For i = 0 To 3
			axes.getAxisByDimension(i Mod 2, i \ 2).CharColor = 0
			axes.getAxisByDimension(i Mod 2, i \ 2).GridProperties.setPropertyValues(Array("LineColor", "LineTransparence"), Array(RGB(Light, Light, Light), 0))
			BlackenTitle(axes.getAxisByDimension(i Mod 2, i \ 2))
		Next
		For Each kind In axes.ChartTypes
			For Each series In kind.DataSeries
				series.CharColor = 0
				If Luma(series.Color) > Palest Then series.Color = RGB(Light, Light, Light)
				For Each index In series.AttributedDataPoints
					series.getDataPointByIndex(index).CharColor = 0
				Next
			Next
		Next
	Next
End Sub

Sub BlackenTitle(owner)
	Dim part
	If IsNull(owner.TitleObject) Then Exit Sub
	For Each part In owner.TitleObject.Text
		part.CharColor = 0
	Next
End Sub

Sub PaintArea(area, n As Long)
	area.FillStyle = com.sun.star.drawing.FillStyle.SOLID : area.Color = Pattern(n Mod patterns) : area.Transparency = 0 : area.CharColor = 0
	area.BorderStyle = com.sun.star.drawing.LineStyle.SOLID : area.BorderColor = 0 : area.BorderWidth = 20
	hasPatterns = True
End Sub

Sub MarkLine(series, n As Long)
	Dim mark, size As New com.sun.star.awt.Size
	If UBound(series.DataSequences(0).Values.Data) > MaxSlices Then Exit Sub
	size.Width = 280 : size.Height = 280
	mark = series.Symbol
	mark.Style = com.sun.star.chart2.SymbolStyle.STANDARD : mark.StandardSymbol = n : mark.Size = size
	series.Symbol = mark : series.Color = 0 : series.LineWidth = 35
End Sub
