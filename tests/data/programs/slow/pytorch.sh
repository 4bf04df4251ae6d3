#!/bin/bash
python3 - <<'END'
import time, torch, tqdm
torch.manual_seed(0)
x, model = torch.randn(64, 8), torch.nn.Linear(8, 1)
steps = torch.optim.SGD(model.parameters(), lr=0.001)
for epoch in range(2):
    start = time.time()
    for _ in tqdm.trange(600):
        steps.zero_grad()
        loss = (model(x) - x.sum(1, keepdim=True)).pow(2).mean()
        loss.backward()
        steps.step()
    print(f"epoch {epoch}: loss {loss:.5f}, time {time.time() - start:.2f}s", flush=True)
torch.save(model.state_dict(), "model.pt")
END
