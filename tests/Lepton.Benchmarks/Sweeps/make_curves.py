"""Trains small networks on handwritten digits and prints their learning curves.

`python make_curves.py 1 > curves.csv` made the file beside it, with scikit-learn 1.9.1; 1 seeds the parameters.
The data is "Optical Recognition of Handwritten Digits" by E. Alpaydin
(UCI Machine Learning Repository, 1998), of which scikit-learn ships 1,797 images.
"""

import random
import sys
from collections.abc import Iterator

from sklearn.datasets import load_digits
from sklearn.metrics import log_loss
from sklearn.model_selection import train_test_split
from sklearn.neural_network import MLPClassifier

RUNS = 300
EPOCHS = 30


def train(lr: float, decay: float, width: int, batch: int, seed: int) -> Iterator[dict[str, float]]:
    """Trains one hidden layer with Adam, and yields the metrics of each epoch."""
    images, digits = load_digits(return_X_y=True)
    x, held_x, y, held_y = train_test_split(images / 16, digits, test_size=0.33, random_state=0, stratify=digits)
    model = MLPClassifier((width,), alpha=decay, batch_size=batch, learning_rate_init=lr, random_state=seed)
    for _ in range(EPOCHS):
        model.partial_fit(x, y, classes=range(10))
        chances = model.predict_proba(held_x)
        yield {
            "loss": float(model.loss_),
            "val_loss": float(log_loss(held_y, chances)),
            "val_acc": float((chances.argmax(axis=1) == held_y).mean()),
        }


def main() -> None:
    draw = random.Random(int(sys.argv[1]))
    print("lr,decay,width,batch", *(f"val_loss_{epoch + 1}" for epoch in range(EPOCHS)), sep=",")
    for run in range(RUNS):
        lr, decay = (float(f"{10 ** draw.uniform(*span):.3g}") for span in ((-4, -1), (-6, 0)))
        width, batch = draw.choice([16, 32, 64, 128]), draw.choice([32, 64, 128])
        curve = (f"{metrics['val_loss']:.4g}" for metrics in train(lr, decay, width, batch, run))
        print(lr, decay, width, batch, *curve, sep=",")


if __name__ == "__main__":
    main()
