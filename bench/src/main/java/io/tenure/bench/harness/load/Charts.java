package io.tenure.bench.harness.load;

import java.awt.BasicStroke;
import java.awt.Color;
import java.awt.Font;
import java.awt.Graphics2D;
import java.awt.image.BufferedImage;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import javax.imageio.ImageIO;
import org.knowm.xchart.BitmapEncoder;
import org.knowm.xchart.CategoryChart;
import org.knowm.xchart.XYChart;
import org.knowm.xchart.XYSeries;
import org.knowm.xchart.internal.chartpart.Chart;
import org.knowm.xchart.style.AxesChartStyler;
import org.knowm.xchart.style.Styler;
import org.knowm.xchart.style.markers.SeriesMarkers;

/** The style that all charts share. Two charts side by side stay readable at the width of a page of the manual. */
public final class Charts {
    private static final int WIDTH = 560;
    private static final int HEIGHT = 320;
    private static final int COLUMNS = 2;
    private static final Color TEXT = new Color(0x24292F);
    private static final Color GRID = new Color(0xE3E6EA);

    // The colours also differ in brightness, for readers who cannot tell the hues apart.
    private static final Color BLUE = new Color(0x2F6DB5);
    private static final Color ORANGE = new Color(0xE3A04B);

    /** The colours of series that are not systems, in their order. */
    private static final Color[] SERIES = {BLUE, ORANGE};

    /** A system has the colour of the first name that its title contains. */
    private static final List<Map.Entry<String, Color>> SYSTEMS = List.of(
            Map.entry("Tenure", BLUE),
            Map.entry("etcd, default timing", new Color(0x8C959F)),
            Map.entry("etcd", ORANGE));

    static {
        System.setProperty("java.awt.headless", "true");
    }

    private Charts() {}

    /** Returns an empty chart for {@link #addLine}. */
    public static XYChart lines(String title, String xTitle, String yTitle) {
        XYChart chart = new XYChart(WIDTH, HEIGHT);
        chart.setTitle(title);
        chart.setXAxisTitle(xTitle);
        chart.setYAxisTitle(yTitle);
        style(chart.getStyler());
        chart.getStyler().setMarkerSize(6);
        return chart;
    }

    public static XYSeries addLine(XYChart chart, String name, List<Double> x, List<Double> y) {
        XYSeries line = chart.addSeries(name, x, y);
        line.setMarker(SeriesMarkers.NONE);
        line.setLineStyle(new BasicStroke(2, BasicStroke.CAP_ROUND, BasicStroke.JOIN_ROUND));
        return line;
    }

    /** Adds a line in the system's colour. Further variants of that system get dashes of growing length. */
    public static XYSeries addSystem(XYChart chart, String system, List<Double> x, List<Double> y) {
        Color colour = colourOf(system);
        long variants = chart.getSeriesCollection().stream()
                .filter(other -> colour.equals(other.getLineColor()))
                .count();
        XYSeries line = addLine(chart, system, x, y);
        line.setLineColor(colour);
        line.setMarkerColor(colour);
        if (variants > 0) {
            float[] dashes = {3f * variants * variants, 3};
            line.setLineStyle(new BasicStroke(2, BasicStroke.CAP_BUTT, BasicStroke.JOIN_ROUND, 1, dashes, 0));
        }
        return line;
    }

    /** Adds bars in the system's colour. A null value leaves its category empty. */
    public static void addSystem(CategoryChart chart, String system, List<String> categories, List<Double> values) {
        chart.addSeries(system, categories, values).setFillColor(colourOf(system));
    }

    private static Color colourOf(String system) {
        return SYSTEMS.stream()
                .filter(known -> system.contains(known.getKey()))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse(TEXT);
    }

    /** Returns an empty bar chart. Each bar has its value above it, so the title must name the unit. */
    public static CategoryChart bars(String title) {
        CategoryChart chart = new CategoryChart(WIDTH, HEIGHT);
        chart.setTitle(title);
        style(chart.getStyler());
        chart.getStyler()
                .setLabelsVisible(true)
                .setLabelsPosition(1.05)
                .setLabelsFont(font(Font.PLAIN))
                .setLabelsFontColorAutomaticEnabled(false)
                .setLabelsFontColor(TEXT)
                .setAvailableSpaceFill(0.8)
                .setYAxisTicksVisible(false)
                .setPlotGridLinesVisible(false);
        return chart;
    }

    private static void style(AxesChartStyler styler) {
        styler.setAxisTitleFont(font(Font.PLAIN))
                .setAxisTickLabelsFont(font(Font.PLAIN))
                .setAxisTickLabelsColor(TEXT)
                .setAxisTicksLineVisible(false)
                .setAxisTicksMarksVisible(false)
                .setPlotTicksMarksVisible(false)
                .setPlotGridVerticalLinesVisible(false)
                .setPlotGridLinesColor(GRID)
                .setPlotGridLinesStroke(new BasicStroke(1))
                .setLocale(Locale.ROOT)
                .setDecimalPattern("#,##0.##");
        styler.setChartBackgroundColor(Color.WHITE)
                .setChartFontColor(TEXT)
                .setChartTitleFont(font(Font.BOLD))
                .setPlotBorderVisible(false)
                .setSeriesColors(SERIES)
                .setLegendFont(font(Font.PLAIN))
                .setLegendBorderColor(Color.WHITE)
                .setLegendPosition(Styler.LegendPosition.OutsideS)
                .setLegendLayout(Styler.LegendLayout.Horizontal);
    }

    private static Font font(int weight) {
        return new Font(Font.SANS_SERIF, weight, 14);
    }

    /**
     * Draws the charts into a PNG file, two in each row.
     *
     * @throws IOException if the file cannot be written, or this machine cannot draw, for example without fonts
     */
    public static void write(Path file, List<? extends Chart<?, ?>> charts) throws IOException {
        int count = Math.max(1, charts.size());
        int rows = (count + COLUMNS - 1) / COLUMNS;
        try (OutputStream out = Files.newOutputStream(file)) {
            BufferedImage picture =
                    new BufferedImage(Math.min(COLUMNS, count) * WIDTH, rows * HEIGHT, BufferedImage.TYPE_INT_RGB);
            Graphics2D graphics = picture.createGraphics();
            graphics.setColor(Color.WHITE);
            graphics.fillRect(0, 0, picture.getWidth(), picture.getHeight());
            for (int i = 0; i < charts.size(); i++) {
                graphics.drawImage(
                        BitmapEncoder.getBufferedImage(charts.get(i)), i % COLUMNS * WIDTH, i / COLUMNS * HEIGHT, null);
            }
            graphics.dispose();
            ImageIO.write(picture, "png", out);
        } catch (LinkageError | InternalError e) {
            throw new IOException("this JVM can't draw: " + e, e);
        }
    }
}
