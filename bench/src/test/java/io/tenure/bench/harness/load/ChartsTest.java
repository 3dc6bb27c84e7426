package io.tenure.bench.harness.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.knowm.xchart.CategoryChart;
import org.knowm.xchart.CategorySeries;
import org.knowm.xchart.XYChart;
import org.knowm.xchart.XYSeries;

@Tag("measuring")
final class ChartsTest {
    private final XYChart lines = Charts.lines("", "", "");

    @Test
    void aSystemKeepsItsColourInAnyChartAndOrder() {
        XYSeries tenure = line("Tenure, TLS");
        XYSeries etcd = line("etcd");
        XYSeries untuned = line("etcd, default timing");
        CategoryChart bars = Charts.bars("");
        for (String system : List.of("etcd", "etcd, default timing", "Tenure")) {
            Charts.addSystem(bars, system, List.of("x"), List.of(1.0));
        }

        assertThat(bars.getSeriesCollection())
                .extracting(CategorySeries::getFillColor)
                .doesNotHaveDuplicates()
                .containsExactly(etcd.getLineColor(), untuned.getLineColor(), tenure.getLineColor());
    }

    @Test
    void variantsOfOneSystemDifferInTheirDashes() {
        assertThat(List.of(line("Tenure"), line("Tenure, TLS"), line("Tenure before")))
                .extracting(XYSeries::getLineStyle)
                .doesNotHaveDuplicates();
    }

    private XYSeries line(String system) {
        return Charts.addSystem(lines, system, List.of(1.0), List.of(1.0));
    }
}
